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
 * Before this node stops, has the standby candidates that use it give up their services. They learn of it from the row
 * {@code stopping/NODE}, which they read in the same transaction as their lease. So none can start a daemon unnoticed.
 * See ADR 64, and the launcher's {@code HandOverPhase}. Thread-safe.
 */
@Component(
        service = Function.class,
        immediate = true,
        property = "consort.handover=true",
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class StandbyHandOver implements Function<Duration, Optional<String>> {

    private static final String TABLE = StandbyService.TABLE;

    /** A group that is blocked for longer has cost the holders their leases. */
    private static final Duration BLOCKED_LIMIT = Duration.ofSeconds(5);

    /** The row is for a node that is about to stop, so it need not outlast the hand-over by much. */
    private static final Duration STOP_TIME = Duration.ofSeconds(30);

    private final Map<Group, Drain> drains = new ConcurrentHashMap<>();

    /** Adds a group, and lets the candidates compete again after a restart. */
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
        // If this fails, the row expires.
        group.joined().thenRun(drain::undo);
    }

    /** Removes a group. */
    public void removeGroup(OpenGroup open) {
        drains.remove(open.group());
    }

    /**
     * Begins or continues the hand-over, which may take this long in all. Returns what it still waits for. One thread
     * at a time.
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

        /** Returns the services that a candidate of this node may still run. */
        List<String> advance(Duration limit) {
            if (isOutOfReach()) {
                return List.of();
            }
            // Before the rows are read, so that they include every claim that has missed the announcement.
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

        /** Each is {@code SERVICE/NAME}. */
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
