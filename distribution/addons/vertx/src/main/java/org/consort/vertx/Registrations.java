package org.consort.vertx;

import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.internal.Daemons;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;
import org.consort.objects.EphemeralEntry;
import org.consort.objects.MapChange;

/**
 * The consumers of the event bus. Each has an ephemeral entry, unless it is local. This node's own consumers are read
 * from memory, so they get its messages from the moment of their registration, and while it rejoins.
 *
 * <p>Vert.x caches the consumers of an address, and replaces them with each update. So one thread builds all lists, and
 * no list overtakes a newer one.
 */
final class Registrations {

    /** How long a removal waits for the group. Closing Vert.x waits for all removals. */
    static final long REMOVAL_SECONDS = 10;

    private static final String MAP = "vertx_consumers";
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final String self;
    private final ReplicaKeys<RegistrationKey> keys;
    private final DistributedMap<RegistrationKey, byte[]> entries;
    private final RegistrationListener listener;
    private final Registration watch;

    /** The addresses whose update is queued. Many changes of an address share one update. */
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();

    /** Ends when it is idle, so it needs no shutdown. It alone uses the fields below. */
    private final Executor thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> Daemons.create(task, "consort-vertx-bus"));

    private final Map<String, Map<RegistrationInfo, Optional<EphemeralEntry>>> own = new HashMap<>();

    /** The addresses whose consumers Vert.x may have cached. */
    private final Set<String> cached = new HashSet<>();

    private boolean isClosed;

    Registrations(Group group, String self, RegistrationListener listener) {
        this.self = self;
        this.listener = listener;
        this.keys = new ReplicaKeys<>(group, MAP, RegistrationKey.CODEC);
        this.entries = DistributedMap.of(group.nonBlocking(), MAP, RegistrationKey.CODEC, Codec.of(byte[].class));
        this.watch = entries.watch(new MapChange.Listener<>() {
            @Override
            public void changed(MapChange<RegistrationKey, byte[]> change) {
                RegistrationKey key = change.key();
                if (!key.nodeId().equals(self)) {
                    updateSoon(key.address());
                }
            }

            @Override
            public void missed() {
                // Vert.x ignores registrationsLost.
                thread.execute(() -> List.copyOf(cached).forEach(Registrations.this::update));
            }
        });
    }

    CompletableFuture<Void> add(String address, RegistrationInfo info) {
        return change(address, () -> {
            if (isClosed) {
                throw new IllegalStateException("this node has left the cluster");
            }
            Optional<EphemeralEntry> entry = info.localOnly()
                    ? Optional.empty()
                    : Optional.of(entries.putEphemeral(new RegistrationKey(address, self, info.seq()), new byte[0]));
            own.computeIfAbsent(address, any -> new LinkedHashMap<>()).put(info, entry);
            return entry.map(EphemeralEntry::written).orElse(DONE);
        });
    }

    CompletableFuture<Void> remove(String address, RegistrationInfo info) {
        return change(address, () -> {
                    var consumers = own.getOrDefault(address, new HashMap<>());
                    Optional<EphemeralEntry> entry = consumers.getOrDefault(info, Optional.empty());
                    consumers.remove(info);
                    if (consumers.isEmpty()) {
                        own.remove(address);
                    }
                    return entry.map(EphemeralEntry::removeAsync).orElse(DONE);
                })
                .orTimeout(REMOVAL_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new TimeoutException("the group does not answer, so other nodes may still send to '"
                                        + address + "'. The consumer is removed in the background")
                                : failure));
    }

    /** Changes this node's consumers. The future completes after the group's answer, and after Vert.x's update. */
    private CompletableFuture<Void> change(String address, Supplier<CompletableFuture<Void>> step) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            CompletableFuture<Void> answer = step.get();
                            updateSoon(address);
                            return answer;
                        },
                        thread)
                .thenComposeAsync(answer -> answer, thread);
    }

    /** Returns the consumers of an address, including all whose registration has completed on any node. */
    CompletableFuture<List<RegistrationInfo>> of(String address) {
        // Any read of the map brings this node's replica up to date, and waits while the group is unavailable.
        return entries.containsKeyAsync(new RegistrationKey("", self, -1)).thenApplyAsync(any -> list(address), thread);
    }

    CompletableFuture<Void> close() {
        watch.close();
        return CompletableFuture.supplyAsync(
                        () -> {
                            isClosed = true;
                            return own.values().stream()
                                    .flatMap(consumers -> consumers.values().stream())
                                    .flatMap(Optional::stream)
                                    .map(EphemeralEntry::removeAsync)
                                    .toArray(CompletableFuture<?>[]::new);
                        },
                        thread)
                .thenCompose(CompletableFuture::allOf);
    }

    private void updateSoon(String address) {
        if (outdated.add(address)) {
            thread.execute(() -> {
                outdated.remove(address);
                update(address);
            });
        }
    }

    private void update(String address) {
        cached.remove(address);
        if (listener.wantsUpdatesFor(address)) {
            listener.registrationsUpdated(new RegistrationUpdateEvent(address, listOrNone(address)));
        }
    }

    private List<RegistrationInfo> listOrNone(String address) {
        try {
            return list(address);
        } catch (NotExecutedException isRejoining) {
            // Vert.x does not cache an empty list, so it asks again for the next message.
            return List.of();
        }
    }

    private List<RegistrationInfo> list(String address) {
        List<RegistrationInfo> all =
                new ArrayList<>(own.getOrDefault(address, Map.of()).keySet());
        for (RegistrationKey key : keys.in(KeyRange.prefix(Key.of(RegistrationKey.prefixOf(address))))) {
            if (!key.nodeId().equals(self)) {
                all.add(new RegistrationInfo(key.nodeId(), key.sequence(), false));
            }
        }
        if (!all.isEmpty()) {
            cached.add(address);
        }
        return all;
    }
}
