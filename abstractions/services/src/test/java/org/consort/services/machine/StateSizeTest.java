package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.service.ServiceInvocationException;
import org.consort.service.ServiceSpec;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests large service states, the memory budget, and failing checkpoints. */
class StateSizeTest extends InventoryFixture {

    private static final int MIB = 1 << 20;

    private static Warehouse withPiecesOf(int bytes) {
        Warehouse object = new Warehouse(100);
        object.bytesPerPiece = bytes;
        return object;
    }

    @Test
    void a_state_of_more_than_32_mib_is_saved_and_loaded() {
        start(0, withPiecesOf(MIB));
        reserve(1, 40);
        Warehouse late = withPiecesOf(MIB);

        start(1, late);

        assertEquals(40, late.reserved);
        assertEquals(40L * MIB + Integer.BYTES, state(2).checkpoint().sizeBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, Limits.CHUNK_BYTES, Limits.CHUNK_BYTES + 1, 11 * Limits.CHUNK_BYTES})
    void an_object_loads_exactly_the_saved_bytes(int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Arrays.fill(bytes, 0, size / 2, (byte) 7);
        ByteArrayOutputStream loaded = new ByteArrayOutputStream();

        start(0, new Warehouse(100) {
            @Override
            public void save(OutputStream out) throws IOException {
                out.write(bytes);
            }

            @Override
            public void load(InputStream in) throws IOException {
                assertEquals(size, in.available());
                in.transferTo(loaded);
            }
        });

        assertArrayEquals(bytes, loaded.toByteArray());
    }

    @Test
    void checkpoint_chunks_that_the_group_rejects_are_sent_again() {
        start(0, withPiecesOf(MIB));
        reserve(1, 3);
        Cluster.Node writer = cluster.nodes.get(0);
        CompletableFuture<Void> written = cluster.at(1).checkpoint(NAME);
        cluster.orderNext();
        writer.settle();
        writer.rejects = true;
        cluster.settle();
        assertTrue(state(1).incoming().isPresent());

        cluster.join();
        writer.rejects = false;
        cluster.tick(1);

        cluster.settled(written);
        assertEquals(3L * MIB + Integer.BYTES, state(3).checkpoint().sizeBytes());
    }

    @Test
    void the_next_replica_writes_the_checkpoint_if_the_first_replica_hangs() {
        startAll();
        CompletableFuture<Void> written = cluster.at(1).checkpoint(NAME);

        for (int tick = 0; tick <= 20; tick++) {
            cluster.nodes.forEach(Cluster.Node::fireTimers);
            do {
                cluster.nodes.get(1).settle();
            } while (cluster.orderNext());
        }

        assertTrue(written.isDone());
    }

    @Test
    void the_next_replica_writes_the_checkpoint_if_the_first_replica_fails_to_save() {
        startAll().get(0).canSave = false;

        cluster.settled(cluster.at(0).checkpoint(NAME));

        assertHealthy();
    }

    @Tag("full")
    @Test
    void growing_state_raises_a_condition_before_it_reaches_the_memory_limit() {
        cluster.stateLimitBytes = 48L * MIB;
        start(0, withPiecesOf(2 << 10));

        while (cluster.nodes.get(0).kinds().isEmpty()) {
            reserve(1, 1);
        }

        assertCondition(1, Kind.STORE_NEARLY_FULL, "leaves 32 MiB");
        assertEquals(List.of(Kind.STORE_NEARLY_FULL), cluster.nodes.get(0).kinds());
    }

    @Test
    void few_small_calls_that_add_much_state_raise_a_condition_before_the_memory_limit() {
        cluster.stateLimitBytes = 48L * MIB;
        start(0, withPiecesOf(MIB));
        start(1, withPiecesOf(MIB));

        for (int second = 0; second < 6; second++) {
            reserve(5, 1);
            cluster.tick(2);
        }

        assertCondition(2, Kind.STORE_NEARLY_FULL, "leaves 32 MiB");
    }

    @Test
    void state_above_the_memory_limit_stops_growing_but_can_still_be_read_and_cleared() {
        cluster.stateLimitBytes = 12L * MIB;
        Warehouse object = withPiecesOf(8 << 10);
        start(0, object);
        reserve(1, 1);
        cluster.settled(cluster.at(0).checkpoint(NAME));

        Throwable refusal = assertThrows(CompletionException.class, () -> reserve(20_000, 1))
                .getCause();

        assertEquals(Outcome.Reason.REFUSED, ((NotExecutedException) refusal).reason());
        assertCondition(2, Kind.MODEL_DEGRADED, "memory budget");
        assertReserved(object.reserved);
        cluster.settled(proxy(1).cancelAll());
        cluster.tick(60);
        assertHealthy();
        reserve(1, 1);
    }

    @Test
    void release_that_fixes_a_broken_save_method_can_be_rolled_out() {
        Warehouse broken = new Warehouse(100);
        start(0, broken);
        broken.canSave = false;
        reserve(3, 1);
        assertTrue(cluster.failure(cluster.at(0).checkpoint(NAME)).getMessage().contains("save is broken"));
        assertInstanceOf(
                IOException.class, cluster.nodes.get(0).causeOf(NAME + " state").orElseThrow());

        start(1, new Warehouse(100));
        cluster.tick(1);

        assertReserved(3);
        assertHealthy();
    }

    @Test
    void truncated_state_is_not_replicated_if_the_object_swallows_the_exception_of_its_stream() {
        algorithm = ServiceSpec.HOT_STANDBY;
        start(0, new Warehouse(100) {
            @Override
            public void save(OutputStream out) {
                new PrintStream(out).write(new byte[reserved * MIB], 0, reserved * MIB);
            }

            @Override
            public void load(InputStream in) {}
        });

        assertInstanceOf(ServiceInvocationException.class, cluster.failure(proxy(0).reserve(17)));
    }

    @Test
    void hot_standby_undoes_a_call_whose_state_change_is_too_large_and_keeps_serving() {
        algorithm = ServiceSpec.HOT_STANDBY;
        start(0, withPiecesOf(MIB));
        start(1, withPiecesOf(MIB));
        reserve(1, 15);
        assertCondition(0, Kind.STORE_NEARLY_FULL, "Incremental");

        assertInstanceOf(ServiceInvocationException.class, cluster.failure(proxy(1).reserve(2)));

        assertCondition(0, Kind.MODEL_DEGRADED, "undone");
        assertReserved(15);
        cluster.settled(proxy(1).cancelAll());
        assertHealthy();
    }
}
