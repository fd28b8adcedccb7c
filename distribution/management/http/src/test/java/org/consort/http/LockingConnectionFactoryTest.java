package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LockingConnectionFactoryTest {

    /** The task with which Jetty resumes reading after the error response. */
    private final CompletableFuture<Runnable> resumption = new CompletableFuture<>();

    private final CompletableFuture<Thread> resumed = new CompletableFuture<>();

    private volatile boolean hasOvertaken;

    @Test
    void reading_resumes_only_when_the_buffer_of_an_invalid_request_has_been_released() throws Exception {
        assertFalse(readsOnTwoThreads(new LockingConnectionFactory(new HttpConfiguration())));
    }

    /** If this fails after an update of Jetty, the workaround may no longer be needed. */
    @Test
    void jetty_without_the_workaround_reads_on_two_threads_at_once() throws Exception {
        assertTrue(readsOnTwoThreads(new HttpConnectionFactory()));
    }

    private boolean readsOnTwoThreads(HttpConnectionFactory connections) throws Exception {
        var server = new org.eclipse.jetty.server.Server(new Threads(), null, new Buffers());
        ServerConnector connector = new ServerConnector(server, 1, 1, connections);
        connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        server.addConnector(connector);
        server.start();
        try (Socket client = new Socket(connector.getHost(), connector.getLocalPort())) {
            client.getOutputStream().write("GET / HTTP/1.1\r\nX\1: y\r\n".getBytes(StandardCharsets.UTF_8));
            client.shutdownOutput();
            resumed.get().join();
        } finally {
            server.stop();
        }
        return hasOvertaken;
    }

    private final class Threads extends QueuedThreadPool {

        @Override
        public void execute(Runnable task) {
            if (task instanceof Connection) {
                resumption.complete(task);
            } else {
                super.execute(task);
            }
        }
    }

    /** Holds up the release of the first buffer. */
    private final class Buffers extends ByteBufferPool.NonPooling {

        private final AtomicBoolean hasHeldUp = new AtomicBoolean();
        private final AtomicBoolean hasAcquired = new AtomicBoolean();

        @Override
        public RetainableByteBuffer.Mutable acquire(int size, boolean direct) {
            boolean isFirst = !hasAcquired.getAndSet(true);
            return new RetainableByteBuffer.Wrapper(RetainableByteBuffer.wrap(BufferUtil.allocate(size))) {
                @Override
                public boolean release() {
                    if (isFirst && !hasHeldUp.getAndSet(true)) {
                        letTheOtherThreadOvertake();
                    }
                    return true;
                }
            };
        }

        private void letTheOtherThreadOvertake() {
            Thread other = new Thread(resumption.orTimeout(30, TimeUnit.SECONDS).join());
            other.start();
            while (other.isAlive() && !waitsForThisThread(other)) {
                Thread.onSpinWait();
            }
            hasOvertaken = !other.isAlive();
            resumed.complete(other);
        }

        private static boolean waitsForThisThread(Thread other) {
            ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(other.getId());
            return info != null
                    && info.getLockOwnerId() == Thread.currentThread().getId();
        }
    }
}
