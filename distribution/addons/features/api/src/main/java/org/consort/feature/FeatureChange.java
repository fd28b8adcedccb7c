package org.consort.feature;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.consort.control.Condition;

/** A request to install, update or remove one feature. Immutable. */
public final class FeatureChange {

    /** The default of {@link #timeout}. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    /** The maximum of {@link #timeout}. */
    public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    private final Deployment.Action action;
    private final String name;
    private final Optional<FeatureArchive> archive;
    private final Optional<String> where;
    private final Duration timeout;
    private final boolean dryRun;
    private final Instant time;

    private FeatureChange(
            Deployment.Action action,
            String name,
            Optional<FeatureArchive> archive,
            Optional<String> where,
            Duration timeout,
            boolean dryRun,
            Instant time) {
        this.action = action;
        this.name = name;
        this.archive = archive;
        this.where = where;
        this.timeout = timeout;
        this.dryRun = dryRun;
        this.time = time;
    }

    /** Installs a feature that the group does not have. All selected members start it at the same time. */
    public static FeatureChange install(FeatureArchive archive) {
        return of(Deployment.Action.INSTALL, archive.definition().name(), Optional.of(archive));
    }

    /**
     * Replaces the feature of the same name with any other version. Members are updated one at a time, standbys before
     * primaries.
     */
    public static FeatureChange update(FeatureArchive archive) {
        return of(Deployment.Action.UPDATE, archive.definition().name(), Optional.of(archive));
    }

    /**
     * Removes a feature. Its bundles and configurations stay if another feature contains them.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static FeatureChange remove(String name) {
        return of(Deployment.Action.REMOVE, FeatureDefinition.checkName(name), Optional.empty());
    }

    private static FeatureChange of(Deployment.Action action, String name, Optional<FeatureArchive> archive) {
        return new FeatureChange(action, name, archive, Optional.empty(), DEFAULT_TIMEOUT, false, Instant.now());
    }

    /**
     * Selects the members that run the feature, including members that join later. By default, an installation selects
     * all members, and an update keeps the previous condition.
     *
     * @param condition a {@link Condition} such as {@code role=worker}, or an empty string for all members
     * @throws IllegalArgumentException if the condition is invalid, or this is a removal
     */
    public FeatureChange where(String condition) {
        if (action == Deployment.Action.REMOVE) {
            throw new IllegalArgumentException(
                    "a feature is removed from all members; to remove it from some, update it"
                            + " with a condition that selects the others");
        }
        if (!condition.isEmpty()) {
            Condition.parse(condition);
        }
        return new FeatureChange(action, name, archive, Optional.of(condition), timeout, dryRun, time);
    }

    /** Returns the condition that selects the members, if one was set. */
    public Optional<String> where() {
        return where;
    }

    /**
     * Sets how long each member may take to start the feature and become healthy.
     *
     * @throws IllegalArgumentException unless it is from 1 ms to {@link #MAX_TIMEOUT}
     */
    public FeatureChange timeout(Duration limit) {
        if (limit.compareTo(Duration.ofMillis(1)) < 0 || limit.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException("invalid timeout " + limit + ": use 1 ms to 1 hour");
        }
        return new FeatureChange(action, name, archive, where, limit, dryRun, time);
    }

    /** Returns how long each member may take to start the feature and become healthy. */
    public Duration timeout() {
        return timeout;
    }

    /**
     * Makes this a dry run: every member checks and resolves the bundles and reports what is missing, but nothing
     * changes.
     */
    public FeatureChange dryRun() {
        return new FeatureChange(action, name, archive, where, timeout, true, time);
    }

    /** Returns true if this change is a dry run. */
    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns what the change does. The action is never {@link Deployment.Action#RESTORE}. */
    public Deployment.Action action() {
        return action;
    }

    /** Returns the feature's {@linkplain FeatureDefinition#name name}. */
    public String name() {
        return name;
    }

    /** Returns the new version of the feature; empty for a removal. */
    public Optional<FeatureArchive> archive() {
        return archive;
    }

    /**
     * Returns the time at which this change was created, by this machine's clock. The deployment history shows this
     * time.
     */
    public Instant time() {
        return time;
    }
}
