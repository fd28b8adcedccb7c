package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.memory.StalenessBound;
import org.consort.spi.Settings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessTest {

    private static final long SIZE = 200_000;

    private final Cluster cluster = new Cluster(3);
    private final Memory memory = cluster.at(0);
    private final Session session = Session.on(memory);
    private final Region here = session.region("r");
    private final Session otherSession = Session.on(cluster.at(1));
    private final Region there = otherSession.region("r");

    @BeforeEach
    void create_region() {
        cluster.settled(memory.create("r", SIZE));
    }

    @Test
    void numbers_of_all_types_are_stored_little_endian_at_any_offset() {
        for (long offset : new long[] {0, 8, 3, 61, 65_533, 65_536 * 2 - 1}) {
            here.setByte(offset, (byte) -3);
            here.setShort(offset + 8, (short) -300);
            here.setInt(offset + 16, -70_000);
            here.setLong(offset + 24, Long.MIN_VALUE + 7);
            here.setFloat(offset + 32, -1.5f);
            here.setDouble(offset + 40, Math.PI);
            assertNumbers(here, offset);
            cluster.settled(session.release());
            assertNumbers(here, offset);
            assertNumbers(there, offset);
        }
        here.setLong(0, 0x0807060504030201L);
        cluster.settled(session.release());
        assertArrayEquals(new byte[] {1, 2, 3, 4, 5, 6, 7, 8}, there.get(0, new byte[8]));
        assertEquals(0x0403, there.getShort(2));
        assertEquals(0x06050403, there.getInt(2));
    }

    private static void assertNumbers(Region region, long offset) {
        assertEquals(-3, region.getByte(offset));
        assertEquals(-300, region.getShort(offset + 8));
        assertEquals(-70_000, region.getInt(offset + 16));
        assertEquals(Long.MIN_VALUE + 7, region.getLong(offset + 24));
        assertEquals(-1.5f, region.getFloat(offset + 32));
        assertEquals(Math.PI, region.getDouble(offset + 40));
    }

    @Test
    void byte_arrays_can_span_chunk_boundaries() {
        byte[] bytes = new byte[60_000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 31);
        }
        long offset = 65_536 - 30_001;
        cluster.settled(here.setRelease(offset, bytes));
        assertArrayEquals(bytes, there.get(offset, new byte[bytes.length]));
        assertArrayEquals(bytes, cluster.settled(there.getVolatile(offset, bytes.length)));
        assertEquals(0, there.getByte(offset - 1));
        assertEquals(0, there.getByte(offset + bytes.length));
    }

    @Test
    void concurrent_writes_to_different_bytes_of_one_word_are_both_preserved() {
        here.setByte(0, (byte) 1);
        here.setByte(2, (byte) 3);
        there.setByte(1, (byte) 2);
        there.setInt(4, 9);
        CompletableFuture<Outcome<Long>> one = Outcome.of(session.release());
        CompletableFuture<Outcome<Long>> two = Outcome.of(otherSession.release());
        assertTrue(cluster.settled(one).isDone() && two.join().isDone());
        for (Region region : new Region[] {here, there}) {
            assertArrayEquals(new byte[] {1, 2, 3, 0, 9, 0, 0, 0}, region.get(0, new byte[8]));
        }
    }

    @Test
    void atomic_operations_return_the_previous_value() {
        assertEquals(0L, done(here.getAndAdd(NumberType.LONG, 8, 5L)));
        assertEquals(5L, done(there.getAndAdd(NumberType.LONG, 8, -2L)));
        assertEquals(3L, done(here.getAndSet(NumberType.LONG, 8, 0xF0L)));
        assertEquals(0xF0L, done(there.getAndBitwiseOr(NumberType.LONG, 8, 0x0FL)));
        assertEquals(0xFFL, done(here.getAndBitwiseAnd(NumberType.LONG, 8, 0x3CL)));
        assertEquals(0x3CL, done(here.getAndBitwiseXor(NumberType.LONG, 8, 0xFFL)));
        assertFalse(done(here.compareAndSet(NumberType.LONG, 8, 1L, 2L)));
        assertTrue(done(there.compareAndSet(NumberType.LONG, 8, 0xC3L, 2L)));
        assertEquals(2L, done(here.compareAndExchange(NumberType.LONG, 8, 2L, 4L)));
        assertEquals(4L, done(here.compareAndExchange(NumberType.LONG, 8, 2L, 6L)));
        assertEquals(4L, there.getLong(8));
    }

    @Test
    void atomic_operations_overflow_and_round_as_in_java_and_preserve_adjacent_bytes() {
        cluster.settled(here.setRelease(0, new byte[] {1, 2, 3, 4, 5, 6, 7, 8}));
        assertEquals((byte) 3, done(here.getAndAdd(NumberType.BYTE, 2, (byte) 127)));
        assertEquals((short) 0x0605, done(here.getAndAdd(NumberType.SHORT, 4, Short.MAX_VALUE)));
        assertArrayEquals(new byte[] {1, 2, (byte) 130, 4, 4, (byte) 0x86, 7, 8}, there.get(0, new byte[8]));
        assertEquals(0.0, done(here.getAndAdd(NumberType.DOUBLE, 16, 0.1)));
        assertEquals(0.1, done(here.getAndAdd(NumberType.DOUBLE, 16, 0.2)));
        assertEquals(0.1 + 0.2, there.getDouble(16));
        assertEquals(0f, done(here.getAndAdd(NumberType.FLOAT, 24, 1.25f)));
        assertTrue(done(there.compareAndSet(NumberType.FLOAT, 24, 1.25f, -2f)));
        assertEquals(-1, done(there.compareAndExchange(NumberType.INT, 28, 0, -1)) - 1);
        assertTrue(done(there.compareAndSet(NumberType.INT, 28, -1, 7)));
    }

    @Test
    void atomic_operation_sees_and_publishes_the_earlier_buffered_writes_of_its_session() {
        here.setInt(0, 40);
        here.setInt(64, 1);
        assertEquals(40, done(here.getAndAdd(NumberType.INT, 0, 2)));
        assertEquals(42, there.getInt(0));
        assertEquals(1, there.getInt(64));
        assertEquals(0, session.unreleasedBytes());
    }

    @Test
    void out_of_bounds_misaligned_or_invalid_arguments_are_rejected_immediately() {
        assertThrows(IndexOutOfBoundsException.class, () -> here.getLong(SIZE - 7));
        assertThrows(IndexOutOfBoundsException.class, () -> here.getByte(-1));
        assertThrows(IndexOutOfBoundsException.class, () -> here.setLong(Long.MAX_VALUE, 1));
        assertThrows(IndexOutOfBoundsException.class, () -> Outcome.of(here.setRelease(SIZE - 1, new byte[2])));
        assertThrows(IndexOutOfBoundsException.class, () -> Outcome.of(here.getAndAdd(NumberType.LONG, SIZE, 1L)));
        assertThrows(IndexOutOfBoundsException.class, () -> Outcome.of(here.getVolatile(NumberType.LONG, SIZE - 7)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(here.getAndAdd(NumberType.LONG, 4, 1L)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(here.getAndBitwiseOr(NumberType.FLOAT, 4, 1f)));
        assertThrows(IllegalArgumentException.class, () -> here.get(0, new byte[Region.MAX_READ_BYTES + 1]));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(memory.create("no name", 1)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(memory.create("s", 0)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(memory.awaitBarrier("b", 0)));
        assertEquals(0, session.unreleasedBytes());
    }

    @Test
    void creating_an_existing_region_succeeds_only_with_the_same_size() {
        long made = cluster.settled(memory.create("s", 10));
        assertEquals(made, cluster.settled(cluster.at(2).create("s", 10)));
        assertRefused(MemoryError.REGION_EXISTS, cluster.at(1).create("s", 11));
        assertEquals(made, cluster.at(2).regions().get("s").index());
    }

    @Test
    void region_over_the_quota_is_rejected_until_another_region_is_dropped() {
        assertRefused(MemoryError.QUOTA, memory.create("large", Cluster.LIMIT_BYTES - SIZE + 1));
        done(memory.create("large", Cluster.LIMIT_BYTES - SIZE));
        assertRefused(MemoryError.QUOTA, cluster.at(2).create("small", 1));
        done(memory.drop("large"));
        done(cluster.at(2).create("small", 1));
        assertEquals(0, memory.regions().get("small").allocatedBytes());
    }

    @Test
    void access_to_a_missing_region_is_rejected() {
        Region none = session.region("rr");
        assertEquals(
                Optional.of(MemoryError.NO_SUCH_REGION),
                assertThrows(ConsortException.class, () -> none.getLong(0))
                        .outcome()
                        .rejection());
        assertRefused(MemoryError.NO_SUCH_REGION, none.setRelease(NumberType.LONG, 0, 1L));
        assertRefused(MemoryError.NO_SUCH_REGION, none.getAndAdd(NumberType.LONG, 0, 1L));
        assertRefused(MemoryError.NO_SUCH_REGION, none.getVolatile(NumberType.LONG, 0));
        assertRefused(MemoryError.NO_SUCH_REGION, none.getAcquire(NumberType.LONG, 0));
        Outcome<Long> reply = cluster.settled(Outcome.of(memory.drop("rr")));
        assertTrue(reply.toString().contains("there is no region 'rr'"), reply.toString());
    }

    @Test
    void recreated_region_is_empty_and_rejects_buffered_writes_to_the_dropped_region() {
        here.setLong(0, 1);
        assertEquals(0, there.getLong(0));
        done(cluster.at(2).drop("r"));
        assertThrows(ConsortException.class, () -> there.getLong(0));
        assertRefused(MemoryError.NO_SUCH_REGION, session.release());
        done(cluster.at(2).create("r", 64));
        assertEquals(0, there.getLong(0));
        assertEquals(64, there.sizeBytes());
        assertThrows(IndexOutOfBoundsException.class, () -> there.getLong(64));
        assertRefused(MemoryError.NO_SUCH_REGION, session.release());
        session.discard();
        assertTrue(cluster.settled(Outcome.of(session.release())).isDone());
        done(here.setVolatile(NumberType.LONG, 8, 5L));
        assertEquals(5, there.getLong(8));
    }

    @Test
    void volatile_read_sees_writes_and_new_regions_that_a_lagging_plain_read_misses() {
        Cluster.Node late = cluster.nodes.get(1);
        late.lags = true;
        done(here.setVolatile(NumberType.LONG, 0, 7L));
        done(memory.create("new", 8));
        assertEquals(0, there.getLong(0));
        assertEquals(0L, cluster.settled(there.getAcquire(NumberType.LONG, 0)));
        assertInstanceOf(Outcome.NotExecuted.class, cluster.settled(Outcome.of(there.getVolatile(NumberType.LONG, 0))));
        CompletableFuture<Outcome<Long>> read = Outcome.of(there.getVolatile(NumberType.LONG, 0));
        CompletableFuture<Outcome<Long>> other =
                Outcome.of(otherSession.region("new").getVolatile(NumberType.LONG, 0));
        late.lags = false;
        assertEquals(7L, cluster.settled(read).orThrow());
        assertEquals(0L, other.join().orThrow());
    }

    @Test
    void bounded_staleness_read_contacts_the_group_only_if_the_local_copy_may_be_too_old() {
        AtomicLong clock = new AtomicLong(1_000);
        Session bounded = Session.on(cluster.at(1), clock::get);
        Region region = bounded.region("r");
        StalenessBound second = StalenessBound.within(Duration.ofSeconds(1));
        assertFalse(Outcome.of(region.get(NumberType.LONG, 0, second)).isDone());
        cluster.settle();
        assertTrue(Outcome.of(region.get(NumberType.LONG, 0, second)).isDone());
        cluster.nodes.get(1).lags = true;
        Receipt written =
                ((Outcome.Done<Long>) cluster.settled(Outcome.of(here.setVolatile(NumberType.LONG, 0, 3L)))).receipt();
        assertEquals(0L, region.get(NumberType.LONG, 0, second).join());
        clock.addAndGet(1_000_000_001L);
        CompletableFuture<Outcome<Long>> late = Outcome.of(region.get(NumberType.LONG, 0, second));
        assertFalse(late.isDone());
        assertInstanceOf(Outcome.NotExecuted.class, cluster.settled(late));
        CompletableFuture<Outcome<Long>> seen =
                Outcome.of(region.get(NumberType.LONG, 0, StalenessBound.seen(written)));
        assertFalse(seen.isDone());
        cluster.nodes.get(1).lags = false;
        assertEquals(3L, cluster.settled(region.get(NumberType.LONG, 0, StalenessBound.seen(written))));
        assertTrue(Outcome.of(region.get(NumberType.LONG, 0, StalenessBound.seen(written)))
                .isDone());
    }

    @Test
    void read_with_max_behind_contacts_the_group_again_once_more_entries_than_that_were_applied() {
        StalenessBound two = StalenessBound.maxBehind(2);
        assertFalse(Outcome.of(there.get(NumberType.LONG, 0, two)).isDone());
        cluster.settle();
        for (int i = 1; i <= 2; i++) {
            done(here.setVolatile(NumberType.LONG, 0, (long) i));
            assertTrue(Outcome.of(there.get(NumberType.LONG, 0, two)).isDone());
        }
        done(here.setVolatile(NumberType.LONG, 0, 3L));
        assertFalse(Outcome.of(there.get(NumberType.LONG, 0, two)).isDone());
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_known_name() {
        IllegalArgumentException why = assertThrows(
                IllegalArgumentException.class,
                () -> new MemoryFactory()
                        .create(
                                new Settings("memory", Map.of("limit.byte", "3")),
                                cluster.nodes.get(0).group()));
        assertTrue(why.getMessage().contains("limit.bytes"), why.getMessage());
    }

    private <T> T done(CompletableFuture<T> reply) {
        return cluster.settled(reply);
    }

    private void assertRefused(MemoryError refusal, CompletableFuture<?> reply) {
        assertEquals(Optional.of(refusal), cluster.settled(Outcome.of(reply)).rejection());
    }
}
