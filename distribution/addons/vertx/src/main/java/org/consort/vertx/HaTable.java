package org.consort.vertx;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.OutcomeUnknownException;
import org.consort.internal.PlainTextLogger;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedMap;
import org.consort.vertx.HaEntry.Listing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The group's list of each node's HA verticles. A node lists a verticle only once, so a listing that has disappeared
 * was taken over, unless the <em>generation</em> has changed. That random number changes when the group forgets all
 * entries. Thread-safe. Methods block.
 */
final class HaTable {

    private static final Logger LOG = PlainTextLogger.of(HaTable.class);

    private final Nodes nodes;
    private final DistributedMap<String, String> entries;
    private final DistributedCounter generation;

    /** Orders the writes of this node's entry, and guards the fields below. */
    private final ReentrantLock writing = new ReentrantLock();

    /** The IDs of this node's listings that the group has stored, or may have stored. */
    private final Set<String> sent = new HashSet<>();

    private long ownGeneration;
    private boolean isRemoved;

    HaTable(Group group, Nodes nodes) {
        this.nodes = nodes;
        this.entries = DistributedMap.of(group, "vertx_ha", String.class, String.class);
        this.generation = DistributedCounter.of(group, "vertx_generation");
    }

    @Nullable
    String get(Object id) {
        return entries.get(id);
    }

    /** Writes this node's entry without the verticles that other nodes have taken over. */
    void writeOwn(HaVerticles verticles) {
        writing.lock();
        try {
            if (!isRemoved) {
                HaEntry wanted = verticles.wanted();
                HaEntry stored = write(wanted);
                verticles.stored(stored, wanted.beyond(stored));
            }
        } finally {
            writing.unlock();
        }
    }

    private HaEntry write(HaEntry wanted) {
        List<String> ids = wanted.verticles().stream().map(Listing::id).toList();
        AtomicLong seen = new AtomicLong();
        try {
            String stored = entries.compute(nodes.self(), (self, text) -> {
                seen.set(text == null ? currentGeneration() : ownGeneration);
                HaEntry old = text == null ? HaEntry.EMPTY : HaEntry.of(text);
                return wanted.with(wanted.verticles().stream()
                        .filter(each ->
                                old.lists(each.id()) || !sent.contains(each.id()) || seen.get() != ownGeneration)
                        .toList());
            });
            ownGeneration = seen.get();
            sent.clear();
            sent.addAll(ids);
            return Optional.ofNullable(stored).map(HaEntry::of).orElseThrow();
        } catch (OutcomeUnknownException e) {
            sent.addAll(ids);
            throw e;
        }
    }

    private long currentGeneration() {
        var unused = generation.compareAndSet(0, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        return generation.get();
    }

    /** Removes this node's entry for good. */
    void removeOwn() {
        writing.lock();
        try {
            isRemoved = true;
            entries.remove(nodes.self());
        } finally {
            writing.unlock();
        }
    }

    /** Returns the entries of the nodes that are not in the cluster, neither at the current event nor now. */
    Map<String, String> failed() {
        Map<String, String> failed = new HashMap<>();
        for (String id : List.copyOf(entries.keySet())) {
            if (!nodes.all().contains(id) && !nodes.containsNow(id)) {
                // Read it last, because a node that closes removes its entry before it leaves.
                Optional.ofNullable(entries.get(id)).ifPresent(entry -> failed.put(id, entry));
            }
        }
        return failed;
    }

    /** Removes the verticles that this node has taken over. Their node may have returned, and listed others. */
    void removeTakenOver(String id, HaEntry taken) {
        entries.computeIfPresent(id, (same, text) -> {
            HaEntry current = HaEntry.of(text);
            List<Listing> rest = current.beyond(taken);
            return rest.isEmpty() ? null : current.with(rest);
        });
    }

    /**
     * Removes all entries if none of their nodes runs. The whole cluster is starting again then, and the application
     * deploys its verticles as it did at first. A durable group resumes with a view that has none of the crashed
     * members.
     */
    void clearUnlessAnyNodeRuns() {
        List<String> ids = List.copyOf(entries.keySet());
        if (!ids.isEmpty() && ids.stream().noneMatch(nodes::containsNow)) {
            LOG.info("the group forgets the HA verticles of {}, because none of these nodes runs", ids);
            generation.set(0);
            ids.forEach(entries::remove);
        }
    }
}
