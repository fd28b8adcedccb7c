package org.consort.links.transport;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consort.links.LoopThreads;

/**
 * The event loops that the groups are distributed over. Each loop is started when its first group is assigned to it.
 * Thread-safe.
 */
final class EventLoopPool<L> {

    private static final class Entry<L> {
        final L loop;
        final List<Thread> threads;
        int groups;

        Entry(L loop, List<Thread> threads) {
            this.loop = loop;
            this.threads = threads;
        }
    }

    private final String name;
    private final int limit;
    private final List<Entry<L>> entries = new ArrayList<>();

    EventLoopPool(String name, int limit) {
        this.name = name;
        this.limit = limit;
    }

    /**
     * Assigns an event loop to a new group. Returns an unused loop, and starts one if necessary and the limit allows
     * it. Otherwise returns the loop with the fewest groups.
     *
     * @param start see {@link LinkTransport#startLoop}
     */
    synchronized L acquire(BiFunction<String, Consumer<Thread>, L> start) {
        Entry<L> best = entries.stream()
                .min(Comparator.comparingInt(entry -> entry.groups))
                .orElse(null);
        if (best == null || (best.groups > 0 && entries.size() < limit)) {
            List<Thread> threads = new CopyOnWriteArrayList<>();
            best = new Entry<>(start.apply(name + "-loop-" + entries.size(), threads::add), threads);
            entries.add(best);
        }
        best.groups++;
        return best.loop;
    }

    synchronized void release(L loop) {
        entries.stream().filter(entry -> entry.loop.equals(loop)).forEach(entry -> entry.groups--);
    }

    /** Removes a loop whose thread hangs from the pool. Its connections stay open. */
    synchronized void retire(L hung) {
        entries.removeIf(entry -> entry.loop.equals(hung));
    }

    /** True if the caller is on one of these loops. */
    synchronized boolean isCurrent() {
        return entries.stream().anyMatch(entry -> entry.threads.contains(Thread.currentThread()));
    }

    /** Stops all loops, and waits for their threads. */
    void close(Consumer<L> stop) {
        List<Entry<L>> all;
        synchronized (this) {
            all = List.copyOf(entries);
        }
        all.forEach(entry -> stop.accept(entry.loop));
        LoopThreads.join(all.stream().flatMap(entry -> entry.threads.stream()).toList());
    }
}
