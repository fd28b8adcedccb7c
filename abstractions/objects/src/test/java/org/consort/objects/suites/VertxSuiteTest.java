package org.consort.objects.suites;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.test.fakecluster.FakeClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import io.vertx.tests.shareddata.ClusteredSharedCounterTest;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedSemaphore;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs Vert.x's cluster manager tests for counters and locks against Consort. Each Vert.x node is a Consort member. All
 * other cluster manager functions come from Vert.x's own fake implementation.
 */
@Tag("full")
class VertxSuiteTest {

    /**
     * The extension of the running test. It is static because JUnit 4 instantiates the Vert.x tests, so the group
     * cannot be passed to them.
     */
    private static ConsortExtension current;

    private static final AtomicInteger NODES = new AtomicInteger();
    private static final AtomicInteger TESTS = new AtomicInteger();

    /** The leave grace period is zero because many of the Vert.x tests end without releasing their locks. */
    @RegisterExtension
    final ConsortExtension consort =
            ConsortExtension.withMembers(1).settings(settings -> settings.with("leave.grace.ms", "0"));

    @TestFactory
    Stream<DynamicTest> counters() {
        current = consort;
        return JUnit4Suite.of(Counters.class);
    }

    @TestFactory
    Stream<DynamicTest> locks() {
        current = consort;
        return JUnit4Suite.of(Locks.class);
    }

    public static class Counters extends ClusteredSharedCounterTest {

        private final String prefix = TESTS.incrementAndGet() + "/";

        @Override
        protected ClusterManager getClusterManager() {
            return new Adapter(prefix);
        }
    }

    /** Vert.x's lock tests, including the two tests that Vert.x skips for its own fake cluster manager. */
    public static class Locks extends ClusteredAsynchronousLockTest {

        private final String prefix = TESTS.incrementAndGet() + "/";

        @Override
        protected ClusterManager getClusterManager() {
            return new Adapter(prefix);
        }

        @org.junit.Test
        @Override
        public void testLockReleasedForClosedNode() throws Exception {
            super.testLockReleasedForClosedNode();
        }

        @org.junit.Test
        @Override
        public void testLockReleasedForKilledNode() throws Exception {
            super.testLockReleasedForKilledNode();
        }
    }

    /**
     * A Vert.x cluster manager whose counters and locks are backed by Consort. A Vert.x lock is not owned by a thread,
     * so it is implemented as a semaphore with one permit.
     */
    private static final class Adapter extends FakeClusterManager {

        /**
         * The threads for blocking calls. Vert.x's worker threads are not used, because one test checks that waiting
         * for a lock does not occupy them.
         */
        private static final Executor CALLERS = Executors.newCachedThreadPool();

        private static final ReentrantLock STARTS_AND_STOPS = new ReentrantLock();

        private final String prefix;
        private final String name = "vertx-" + NODES.incrementAndGet();
        private final Group group = oneAtATime(() -> {
            Group started = current.start(name);
            started.joined().join();
            return started;
        });
        private Vertx vertx;

        Adapter(String prefix) {
            this.prefix = prefix;
        }

        private static <T> T oneAtATime(Supplier<T> action) {
            STARTS_AND_STOPS.lock();
            try {
                return action.get();
            } finally {
                STARTS_AND_STOPS.unlock();
            }
        }

        @Override
        public void init(Vertx owner) {
            super.init(owner);
            vertx = owner;
        }

        @Override
        public void leave(Completable<Void> done) {
            async(() -> oneAtATime(() -> {
                        if (group.state() != Group.State.LEFT) {
                            current.stop(name);
                        }
                        return name;
                    }))
                    .onComplete(stopped -> super.leave(done));
        }

        private <T> Future<T> async(Callable<T> call) {
            CompletableFuture<T> result = new CompletableFuture<>();
            CALLERS.execute(() -> {
                try {
                    result.complete(call.call());
                } catch (Exception e) {
                    result.completeExceptionally(e);
                }
            });
            return Future.fromCompletionStage(result, vertx.getOrCreateContext());
        }

        @Override
        public void getLockWithTimeout(String lock, long millis, Completable<Lock> done) {
            async(() -> {
                        var permit = DistributedSemaphore.of(group, prefix + lock, 1)
                                .tryAcquire(Duration.ofMillis(millis))
                                .orElseThrow(() -> new VertxException("Timed out waiting to get lock " + lock));
                        return (Lock) permit::close;
                    })
                    .onComplete(done);
        }

        @Override
        public void getCounter(String counter, Completable<Counter> done) {
            done.succeed(new AsyncCounter(DistributedCounter.of(group, prefix + counter), this));
        }
    }

    private record AsyncCounter(DistributedCounter counter, Adapter adapter) implements Counter {

        @Override
        public Future<Long> get() {
            return adapter.async(counter::get);
        }

        @Override
        public Future<Long> incrementAndGet() {
            return adapter.async(counter::incrementAndGet);
        }

        @Override
        public Future<Long> getAndIncrement() {
            return getAndAdd(1);
        }

        @Override
        public Future<Long> decrementAndGet() {
            return adapter.async(counter::decrementAndGet);
        }

        @Override
        public Future<Long> addAndGet(long delta) {
            return adapter.async(() -> counter.addAndGet(delta));
        }

        @Override
        public Future<Long> getAndAdd(long delta) {
            return adapter.async(() -> counter.getAndAdd(delta));
        }

        @Override
        public Future<Boolean> compareAndSet(long expected, long value) {
            return adapter.async(() -> counter.compareAndSet(expected, value));
        }
    }
}
