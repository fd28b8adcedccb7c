package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.spi.model.Snapshot;
import org.junit.jupiter.api.Test;

class SnapshotsTest {

    private static final int CHUNK = 1 << 16;
    private static final int CHUNKS = 48;

    private final Cluster cluster = new Cluster(2);
    private final Region region = Session.on(cluster.at(0)).region("r");

    private void fill() {
        cluster.settled(cluster.at(0).create("r", (long) CHUNKS * CHUNK));
        for (int i = 0; i < CHUNKS; i++) {
            cluster.settled(region.setRelease(NumberType.LONG, (long) i * CHUNK, i + 1L));
        }
    }

    @Test
    void taking_a_snapshot_copies_no_chunks_and_later_writes_do_not_change_it() {
        fill();
        Cluster.Node node = cluster.nodes.get(0);
        byte[] before = node.save();
        long memory = allocated();
        Snapshot snapshot = node.machine.snapshot();
        assertTrue(allocated() - memory < CHUNK, "a snapshot of " + CHUNKS + " chunks takes " + (allocated() - memory));
        for (int i = 0; i < 100; i++) {
            cluster.settled(region.setRelease(NumberType.LONG, 8L * i, 7L));
        }
        assertArrayEquals(before, node.save(snapshot));
        assertEquals(7, region.getLong(0));
    }

    @Test
    void state_transfer_makes_no_extra_copy_of_a_region_at_the_sponsor_or_the_joiner() throws IOException {
        fill();
        Cluster.Node sponsor = cluster.nodes.get(0);
        long memory = allocated();
        long[] written = {0};
        try (Snapshot snapshot = sponsor.machine.snapshot()) {
            snapshot.writeTo(new OutputStream() {
                @Override
                public void write(int b) {
                    written[0]++;
                }

                @Override
                public void write(byte[] bytes, int from, int length) {
                    written[0] += length;
                }
            });
        }
        assertTrue(written[0] >= (long) CHUNKS * CHUNK);
        assertTrue(allocated() - memory < 4 * CHUNK, "the sponsor takes " + (allocated() - memory));
        byte[] state = sponsor.save();
        Cluster.Node joiner = new Cluster(1).nodes.get(0);
        memory = allocated();
        joiner.restore(state);
        long taken = allocated() - memory;
        // An extra copy would double the allocation. The JVM's one-time allocations on the first run are far smaller
        // than that.
        assertTrue(taken < (long) CHUNKS * CHUNK * 5 / 4, "the joiner takes " + taken);
        assertArrayEquals(state, joiner.save());
    }

    @Test
    void old_state_stays_readable_while_new_state_loads_unless_both_need_too_much_memory() {
        fill();
        MemoryStateMachine last = cluster.nodes.get(0).machine;
        long taken = last.state().regions().allocatedBytes();
        assertEquals((long) CHUNKS * CHUNK, taken);
        LocalRegistry registry = new LocalRegistry();
        registry.serve(last);
        registry.makeRoom(taken, 8 * taken);
        assertEquals(1, region.getLong(0));
        registry.makeRoom(taken + 4, 8 * taken);
        assertEquals(0, last.state().regions().allocatedBytes());
        Outcome<?> reply =
                assertThrows(ConsortException.class, () -> region.getLong(0)).outcome();
        assertEquals(Outcome.NotExecuted.class, reply.getClass());
        assertEquals(
                reply.getClass(),
                Outcome.of(region.getAcquire(NumberType.LONG, 0)).join().getClass());
    }

    @Test
    void chunks_that_were_never_written_use_no_memory() {
        cluster.settled(cluster.at(0).create("r", Cluster.LIMIT_BYTES));
        cluster.settled(region.setRelease(NumberType.BYTE, 70_000, (byte) 1));
        assertEquals(CHUNK, cluster.at(1).regions().get("r").allocatedBytes());
        assertTrue(cluster.nodes.get(0).save().length < CHUNK + 200);
        assertEquals(0, region.getLong(Cluster.LIMIT_BYTES - 8));
    }

    private static long allocated() {
        return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getThreadAllocatedBytes(Thread.currentThread().getId());
    }
}
