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
 * @param loops the group that contains the single event loop
 * @param readers the pool that reads ranges, which may be large
 * @param hasher the thread that hashes passwords; it rejects tasks when its queue is full
 */
record Threads(EventLoopGroup loops, ExecutorService readers, ThreadPoolExecutor hasher) {

    private static final int WAITING_PASSWORDS = 64;

    /**
     * The maximum number of reader threads. It is limited because each thread needs up to 30 bytes for each row that it
     * sorts.
     */
    private static final int MAX_READERS = 4;

    static Threads start() {
        int cores = Math.min(MAX_READERS, Runtime.getRuntime().availableProcessors());
        return new Threads(
                PortSharing.newEventLoop(),
                // A read task must close its snapshot, so a task that is rejected after the shutdown runs on the
                // caller's thread.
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

    /** Stops the threads, which closes all connections, and waits for the event loop to terminate. */
    void stop() {
        readers.shutdown();
        hasher.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
