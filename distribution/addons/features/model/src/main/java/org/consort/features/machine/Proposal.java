package org.consort.features.machine;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.consort.feature.Deployment.Action;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.feature.FeatureCodec;
import org.consort.spi.feature.StoredFeatures;

/**
 * A change of features, as recorded in the log. It refers to its jars only by digest; the jars that the group lacks
 * follow in chunks.
 *
 * @param name the name of the feature that changes; empty for a restore
 * @param features the new version of that feature, nothing for a removal, or all features for a restore
 * @param keepsWhere whether an update keeps the previous version's condition
 * @param timeoutMillis how long a member may take to start the feature
 * @param limitBytes the submitter's limit for the total size of the group's jars
 */
record Proposal(
        Action action,
        String name,
        FeatureSet features,
        boolean keepsWhere,
        boolean dryRun,
        long timeoutMillis,
        long limitBytes,
        Instant time) {

    private static final int NAME_BYTES = 64;

    static Proposal of(FeatureChange change, long limitBytes) {
        Optional<FeatureDefinition> feature = change.archive()
                .map(archive -> archive.definition().withWhere(change.where().orElse("")));
        return new Proposal(
                change.action(),
                change.name(),
                new FeatureSet(0, feature.stream().toList()),
                change.where().isEmpty(),
                change.isDryRun(),
                change.timeout().toMillis(),
                limitBytes,
                change.time());
    }

    /**
     * Returns the proposal to restore stored features. It uses the maximum size limit, so that a lower configured limit
     * cannot make the group lose features that it already had.
     */
    static Proposal restore(StoredFeatures stored) {
        long timeout = FeatureChange.DEFAULT_TIMEOUT.toMillis();
        return new Proposal(
                Action.RESTORE, "", stored.features(), false, false, timeout, Jars.MAX_BYTES, stored.time());
    }

    /**
     * Returns true if this proposal restores a held feature, which means a feature from the disk of a node that could
     * not verify its signature.
     */
    boolean restoresHeld(FeatureDefinition feature) {
        return action == Action.RESTORE && feature.submitter().isEmpty();
    }

    /**
     * Returns true if the members switch to the new version one at a time, because the previous version is still
     * serving.
     */
    boolean isRolling() {
        return action == Action.UPDATE || action == Action.RESTORE;
    }

    /** Returns true if this proposal installs or updates one feature. */
    boolean addsVersion() {
        return action == Action.INSTALL || action == Action.UPDATE;
    }

    void write(ByteWriter out) {
        out.putByte(action.ordinal()).putText(name);
        FeatureCodec.write(out, features);
        out.putFlag(keepsWhere).putFlag(dryRun);
        out.putLong(timeoutMillis).putLong(limitBytes).putLong(time.toEpochMilli());
    }

    static Proposal read(ByteReader in) {
        Proposal read = new Proposal(
                Entries.constant(in, Action.values()),
                in.getText(NAME_BYTES),
                FeatureCodec.read(in),
                in.getFlag(),
                in.getFlag(),
                in.getLong(1, FeatureChange.MAX_TIMEOUT.toMillis()),
                in.getLong(0, Jars.MAX_BYTES),
                Instant.ofEpochMilli(in.getLong()));
        List<String> names =
                read.features.features().stream().map(FeatureDefinition::name).toList();
        in.check(
                read.action == Action.RESTORE || names.equals(read.addsVersion() ? List.of(read.name) : List.of()),
                "a change with the wrong features");
        return read;
    }
}
