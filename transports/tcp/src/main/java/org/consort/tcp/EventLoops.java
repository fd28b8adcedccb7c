package org.consort.tcp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.consort.links.LoopThreads;
import org.consort.spi.ThreadRole;

/**
 * The event loops of a transport: one that listens, and those that the groups are distributed over. A loop's thread
 * starts when the loop is first used.
 *
 * <p>They are single loops and not one of Netty's groups of loops: such a group ends through Netty's global executor,
 * whose thread would outlive the transport by a second.
 */
final class EventLoops {

    private final TcpSettings settings;
    private final String name;
    private final EventLoop listening;
    private final List<EventLoop> loops = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<EventLoop, Integer> groups = new HashMap<>();

    EventLoops(TcpSettings settings, String name) {
        this.settings = settings;
        this.name = name;
        listening = loop(name + "-listen");
        for (int i = 0; i < settings.loops(); i++) {
            loops.add(loop(name + "-loop-" + i));
        }
    }

    private EventLoop loop(String name) {
        ThreadFactory factory = task -> thread(task, name);
        return settings.io().newLoop(factory);
    }

    private synchronized Thread thread(Runnable task, String name) {
        Thread made = new FastThreadLocalThread(() -> ThreadRole.EVENT_LOOP.run(task), name);
        made.setDaemon(true);
        threads.add(made);
        return made;
    }

    EventLoop listening() {
        return listening;
    }

    /** The loop with the fewest groups. */
    synchronized EventLoop acquire() {
        EventLoop best = loops.get(0);
        for (EventLoop loop : loops) {
            if (groups.getOrDefault(loop, 0) < groups.getOrDefault(best, 0)) {
                best = loop;
            }
        }
        groups.merge(best, 1, Integer::sum);
        return best;
    }

    synchronized void release(EventLoop loop) {
        groups.merge(loop, -1, Integer::sum);
    }

    /** Replaces a loop whose thread hangs. Its connections stay open. */
    synchronized void replace(EventLoop hung) {
        int index = loops.indexOf(hung);
        threads.removeIf(hung::inEventLoop);
        loops.set(index, loop(name + "-loop-" + index));
    }

    /** True if the caller is on one of these threads. */
    synchronized boolean inEventLoop() {
        return listening.inEventLoop() || loops.stream().anyMatch(EventLoop::inEventLoop);
    }

    private synchronized List<Thread> threadsStarted() {
        return List.copyOf(threads);
    }

    /** Stops all threads and waits for them. */
    void close() {
        List<EventLoop> all = new ArrayList<>(loops);
        all.add(listening);
        all.forEach(loop -> loop.shutdownGracefully(0, LoopThreads.END_MILLIS, TimeUnit.MILLISECONDS));
        // Not the loop's termination future: it completes a moment before the thread ends.
        LoopThreads.join(threadsStarted());
    }
}
