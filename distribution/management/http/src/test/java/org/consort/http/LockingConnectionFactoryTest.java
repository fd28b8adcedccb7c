package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

    private final List<AtomicInteger> releases = new CopyOnWriteArrayList<>();

    @Test
    void pooled_buffer_of_an_invalid_http_request_is_released_only_once() throws Exception {
        assertEquals(1, mostReleases(new LockingConnectionFactory(new HttpConfiguration())));
    }

    /** If this fails after an update of Jetty, the workaround may no longer be needed. */
    @Test
    void jetty_without_the_workaround_releases_the_buffer_twice() throws Exception {
        assertEquals(2, mostReleases(new HttpConnectionFactory()));
    }

    private int mostReleases(HttpConnectionFactory connections) throws Exception {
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
        return releases.stream().mapToInt(AtomicInteger::get).max().orElseThrow();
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

    /** Counts the releases of each buffer. */
    private final class Buffers extends ByteBufferPool.NonPooling {

        @Override
        public RetainableByteBuffer acquire(int size, boolean direct) {
            AtomicInteger count = new AtomicInteger();
            boolean isFirst = releases.isEmpty();
            releases.add(count);
            return new RetainableByteBuffer.Wrapper(RetainableByteBuffer.wrap(BufferUtil.allocate(size))) {
                @Override
                public boolean release() {
                    if (count.incrementAndGet() == 1 && isFirst) {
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
            resumed.complete(other);
        }

        private static boolean waitsForThisThread(Thread other) {
            ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(other.getId());
            return info != null
                    && info.getLockOwnerId() == Thread.currentThread().getId();
        }
    }
}
