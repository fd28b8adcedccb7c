package org.consort.standby;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.commands.Json;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Transaction;
import org.consort.internal.osgi.OpenGroup;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Before this node stops, makes the standby candidates that use this node give up their services. The candidates are
 * notified through the row {@code stopping/NODE}. They read that row in the same transaction as their lease, so no
 * candidate can start a daemon without the hand-over noticing. See ADR 64, and the launcher's {@code HandOverPhase}.
 * Thread-safe.
 */
@Component(
        service = Function.class,
        immediate = true,
        property = "consort.handover=true",
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class StandbyHandOver implements Function<Duration, Optional<String>> {

    private static final String TABLE = StandbyService.TABLE;

    /**
     * How long the hand-over waits for a blocked group. If the group is blocked for longer, the holders have lost their
     * leases anyway.
     */
    private static final Duration BLOCKED_LIMIT = Duration.ofSeconds(5);

    /**
     * How long the row {@code stopping/NODE} outlives the hand-over's time limit. A short time is enough, because the
     * node is about to stop.
     */
    private static final Duration STOP_TIME = Duration.ofSeconds(30);

    private final Map<Group, Drain> drains = new ConcurrentHashMap<>();

    /**
     * Adds a group, and deletes any row that marks this node as stopping, so that its candidates compete again after a
     * restart.
     */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        Group group = open.group();
        Database database;
        try {
            database = group.get(Database.class);
        } catch (IllegalArgumentException hasNoDatabase) {
            return;
        }
        Drain drain = new Drain(group, database);
        drains.put(group, drain);
        // If the row that marks this node as stopping can't be deleted, it expires by itself.
        group.joined().thenRun(drain::undo);
    }

    /** Stops tracking a group whose OSGi service has been unregistered. */
    public void removeGroup(OpenGroup open) {
        drains.remove(open.group());
    }

    /**
     * Begins or continues the hand-over, whose total duration is limited to {@code limit}. Returns what the hand-over
     * still waits for, or empty if it is complete. Must be called by one thread at a time.
     */
    @Override
    public Optional<String> apply(Duration limit) {
        List<String> held = drains.values().stream()
                .flatMap(drain -> drain.advance(limit).stream())
                .sorted()
                .toList();
        return held.isEmpty() ? Optional.empty() : Optional.of("standby services: " + String.join(", ", held));
    }

    private static final class Drain {

        private final Group group;
        private final Database database;
        private final String node;
        private final Key key;
        private @Nullable CompletableFuture<?> announcement;
        private OptionalLong blockedSinceNanos = OptionalLong.empty();

        Drain(Group group, Database database) {
            this.group = group;
            this.database = database;
            this.node = group.self().name();
            this.key = Key.of("stopping/" + node);
        }

        void undo() {
            if (database.get(TABLE, key).isPresent()) {
                database.delete(TABLE, key);
            }
        }

        /**
         * Announces that this node is stopping, unless that has been done. Returns the services that a candidate of
         * this node may still be running.
         */
        List<String> advance(Duration limit) {
            if (isOutOfReach()) {
                return List.of();
            }
            // Check the announcement before reading the rows, so that the rows include every claim that was written
            // before the announcement.
            boolean isAnnounced =
                    announcement != null && announcement.isDone() && !announcement.isCompletedExceptionally();
            try (DatabaseSnapshot rows = database.snapshot()) {
                if (!database.tables().containsKey(TABLE)) {
                    return List.of();
                } else if (announcement == null || announcement.isCompletedExceptionally()) {
                    byte[] value = Json.write(Map.of("limitMillis", limit.toMillis()));
                    announcement = database.submit(Transaction.builder()
                            .put(TABLE, key, value, limit.plus(STOP_TIME))
                            .build());
                }
                return candidates(rows).stream()
                        .filter(candidate -> !isAnnounced || isHolder(rows, candidate))
                        .map(candidate -> candidate.replaceFirst("/.*", ""))
                        .distinct()
                        .toList();
            } catch (NotExecutedException isNoMember) {
                return List.of();
            }
        }

        private boolean isOutOfReach() {
            long nowNanos = System.nanoTime();
            blockedSinceNanos = group.state() == Group.State.ACTIVE
                    ? OptionalLong.empty()
                    : OptionalLong.of(blockedSinceNanos.orElse(nowNanos));
            return nowNanos - blockedSinceNanos.orElse(nowNanos) > BLOCKED_LIMIT.toNanos();
        }

        /** Returns the candidates that use this node, each in the form {@code SERVICE/NAME}. */
        private List<String> candidates(DatabaseSnapshot rows) {
            return rows.scan(TABLE, KeyRange.prefix("candidate/"), Integer.MAX_VALUE).stream()
                    .filter(row -> node.equals(Json.parse(row.text()).get("node")))
                    .map(row -> row.key().toString().substring("candidate/".length()))
                    .toList();
        }

        private static boolean isHolder(DatabaseSnapshot rows, String candidate) {
            String[] parts = candidate.split("/", 2);
            return rows.get(TABLE, Key.of("holder/" + parts[0]))
                    .filter(row -> parts[1].equals(Json.parse(row.text()).get("holder")))
                    .isPresent();
        }
    }
}
