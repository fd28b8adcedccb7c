package org.consort.etcd;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a server.
 *
 * @param loops has the one event loop
 * @param readers for reads of ranges, which may be large
 * @param hasher for passwords; it refuses work if too much is waiting
 */
record Threads(EventLoopGroup loops, ExecutorService readers, ThreadPoolExecutor hasher) {

    private static final int WAITING_PASSWORDS = 64;

    /** Each takes up to 30 bytes for each row that it sorts. */
    private static final int MAX_READERS = 4;

    static Threads start() {
        int cores = Math.min(MAX_READERS, Runtime.getRuntime().availableProcessors());
        return new Threads(
                PortSharing.newEventLoop(),
                // A read holds a snapshot, so it must run even after the shutdown.
                new ThreadPoolExecutor(
                        cores,
                        cores,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        new DefaultThreadFactory("consort-etcd-read", true),
                        (task, pool) -> task.run()),
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(WAITING_PASSWORDS),
                        new DefaultThreadFactory("consort-etcd-password", true)));
    }

    EventLoop loop() {
        return loops.next();
    }

    /** Closes all connections, and waits for that. */
    void stop() {
        readers.shutdown();
        hasher.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
