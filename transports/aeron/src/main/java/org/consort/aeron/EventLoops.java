package org.consort.aeron;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.links.LoopThreads;
import org.consort.spi.ThreadRole;

/** The event loops that the groups are distributed over. Each starts when it gets its first group. Thread-safe. */
final class EventLoops {

    private final TransportContext context;
    private final String name;
    private final String endpoint;
    private final List<AeronLinkEventLoop> loops = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<AeronLinkEventLoop, Integer> groups = new HashMap<>();

    EventLoops(TransportContext context, String name, String endpoint) {
        this.context = context;
        this.name = name;
        this.endpoint = endpoint;
    }

    /**
     * An event loop without groups, which is started if the setting allows one more; otherwise the one with the fewest
     * groups.
     */
    synchronized AeronLinkEventLoop acquire() {
        AeronLinkEventLoop best = null;
        for (AeronLinkEventLoop loop : loops) {
            if (best == null || load(loop) < load(best)) {
                best = loop;
            }
        }
        if (best == null || load(best) > 0 && loops.size() < context.settings().loops()) {
            best = start();
        }
        groups.merge(best, 1, Integer::sum);
        return best;
    }

    private int load(AeronLinkEventLoop loop) {
        return groups.getOrDefault(loop, 0);
    }

    private AeronLinkEventLoop start() {
        AeronLinkEventLoop made = new AeronLinkEventLoop(context, endpoint);
        Thread thread = new Thread(() -> ThreadRole.EVENT_LOOP.run(made), name + "-loop-" + loops.size());
        thread.setDaemon(true);
        loops.add(made);
        threads.add(thread);
        thread.start();
        return made;
    }

    synchronized void release(AeronLinkEventLoop loop) {
        groups.merge(loop, -1, Integer::sum);
    }

    /** Forgets a loop whose thread hangs. The media driver releases its streams after a timeout. */
    synchronized void retire(AeronLinkEventLoop hung) {
        threads.remove(loops.indexOf(hung));
        loops.remove(hung);
    }

    /** True if the caller is on one of these threads. */
    synchronized boolean inEventLoop() {
        return threads.contains(Thread.currentThread());
    }

    private synchronized List<Thread> stopAll() {
        loops.forEach(AeronLinkEventLoop::stop);
        return List.copyOf(threads);
    }

    /**
     * Stops all threads and waits for them. Only then may the driver close: a thread that still polls would read memory
     * that is no longer mapped.
     */
    void close() {
        LoopThreads.join(stopAll());
    }
}
