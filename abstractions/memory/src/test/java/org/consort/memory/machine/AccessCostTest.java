package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.spi.memory.MemoryBackend;
import org.consort.spi.memory.RegionView;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work of an access, as allocated bytes or as calls, to check that it ignores what it does not touch. */
class AccessCostTest {

    private static final int CELLS = 4096;
    private static final long FAR = 1 << 19;

    private final Cluster cluster = new Cluster(1);
    private final Session session = Session.on(cluster.at(0));
    private final Region region = session.region("r");
    private long calls;

    @BeforeEach
    void create_region() {
        cluster.settled(cluster.at(0).create("r", 1 << 20));
    }

    @Test
    void plain_reads_allocate_nothing_beside_unreleased_and_pending_writes() {
        region.setRelease(NumberType.LONG, FAR, 1L);
        region.setLong(FAR + 8, 2);

        assertEquals(0, allocatedBy(this::readCells) / CELLS);
    }

    @Test
    void plain_reads_allocate_nothing_where_applied_writes_were_while_later_writes_are_buffered() {
        writeCells();
        CompletableFuture<Long> release = session.release();
        region.setLong(FAR, 1);
        cluster.settled(release);

        assertEquals(0, allocatedBy(this::readCells) / CELLS);
    }

    @Test
    void plain_reads_allocate_nothing_between_two_writes_to_their_page() {
        region.setLong(0, 1);
        region.setLong(4096, 2);

        assertEquals(0, allocatedBy(() -> {
            for (long at = 128; at < 4096; at += 8) {
                region.getLong(at);
            }
        }));
    }

    @Test
    void plain_writes_to_buffered_lines_allocate_nothing() {
        assertEquals(0, allocatedBy(this::writeCells) / CELLS);
    }

    @Test
    void bulk_read_copies_the_replica_at_once() {
        Region counted = sessionWith("regionView", view -> Optional.of(counting(((Optional<?>) view).orElseThrow())))
                .region("r");

        counted.get(3, new byte[Region.MAX_READ_BYTES]);

        assertTrue(calls < 20, calls + " calls");
    }

    @Test
    void atomic_operation_does_not_check_all_pending_replies() {
        Region counted = sessionWith("publish", reply -> new CountingFuture<>()).region("r");

        for (int i = 0; i < 200; i++) {
            counted.getAndAdd(NumberType.LONG, 0, 1L);
        }

        assertTrue(calls <= 3 * 200, calls + " calls");
    }

    @Test
    void acquire_does_not_allocate_for_each_pending_request() {
        Runnable addAndAcquire = () -> {
            region.getAndAdd(NumberType.LONG, 0, 1L);
            assertFalse(region.getAcquire(NumberType.LONG, 8).isDone());
        };
        long first = allocatedBy(addAndAcquire);
        for (int i = 0; i < 500; i++) {
            addAndAcquire.run();
        }

        long later = allocatedBy(addAndAcquire);

        assertTrue(later < 2 * first, later + " bytes, and " + first + " at first");
        assertEquals(504, cluster.settled(region.getAcquire(NumberType.LONG, 0)));
    }

    private void readCells() {
        for (long cell = 0; cell < CELLS; cell++) {
            region.getLong(8 * cell);
            region.getInt(8 * cell);
        }
    }

    private void writeCells() {
        for (long cell = 0; cell < CELLS; cell++) {
            region.setLong(8 * cell, cell);
            region.setInt(8 * cell, 1);
        }
    }

    /** Measures the second run, because the first one loads classes. */
    private static long allocatedBy(Runnable work) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Returns a session on the cluster's memory that sees another result of one method. */
    private Session sessionWith(String name, UnaryOperator<Object> replace) {
        Class<?>[] types = {Memory.class, MemoryBackend.class};
        return Session.on((Memory) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, args) -> {
            Object result = method.invoke(cluster.at(0), args);
            return method.getName().equals(name) ? replace.apply(result) : result;
        }));
    }

    private Object counting(Object view) {
        Class<?>[] types = {RegionView.class};
        return Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, args) -> {
            calls++;
            return method.invoke(view, args);
        });
    }

    private final class CountingFuture<T> extends CompletableFuture<T> {

        @Override
        public boolean isDone() {
            calls++;
            return super.isDone();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new CountingFuture<>();
        }
    }
}
