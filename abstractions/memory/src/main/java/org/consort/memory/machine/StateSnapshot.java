package org.consort.memory.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.List;
import org.consort.models.ByteStreamWriter;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * Writes the state as of one log position, while the log continues. Region names and barriers are captured immediately.
 * The regions' contents are not copied, only their tables of chunks; a region copies a chunk before it changes it.
 * Chunks are written in any order. {@link StateReader} reads the snapshot.
 */
final class StateSnapshot implements Snapshot {

    static final SnapshotFormat FORMAT = new SnapshotFormat(MemoryFactory.NAME, 0x434d4d32);

    private final MemoryState source;
    private final byte[] head;
    private final FrozenChunks chunks;

    StateSnapshot(MemoryState state, long heapBytes) {
        Regions regions = state.regions();
        // All snapshots together may use half of the memory that the regions leave free.
        long limitBytes = (heapBytes + regions.allocatedBytes()) / 2;
        this.source = state;
        this.head = head(state);
        this.chunks = FrozenChunks.of(
                regions.all(), new FrozenChunks.Room(regions::allocatedBytes, regions.heldBytes(), limitBytes));
    }

    /**
     * Returns the live state from which this snapshot was taken. Unlike the snapshot, the live state changes as further
     * entries are applied.
     */
    MemoryState source() {
        return source;
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, this::write);
    }

    private void write(ByteStreamWriter out) throws IOException {
        out.putBytes(head);
        ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES + (int) RegionBytes.CHUNK_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        int number;
        do {
            LongBuffer words = buffer.clear().position(Integer.BYTES).asLongBuffer();
            number = chunks.next(words);
            buffer.putInt(0, number);
            out.putRaw(buffer.array(), 0, Integer.BYTES + words.position() * Long.BYTES);
        } while (number != FrozenChunks.NO_MORE);
    }

    @Override
    public void close() {
        chunks.close();
    }

    private static byte[] head(MemoryState state) {
        ByteWriter out = new ByteWriter();
        out.putLong(state.epoch());
        out.putLong(state.index());
        List<RegionBytes> regions = state.regions().all();
        out.putInt(regions.size());
        for (RegionBytes region : regions) {
            Names.write(out, region.name());
            out.putLong(region.id());
            out.putLong(region.sizeBytes());
        }
        out.putInt(state.barriers().all().size());
        for (Barriers.Barrier barrier : state.barriers().all()) {
            write(out, barrier);
        }
        return out.toBytes();
    }

    private static void write(ByteWriter out, Barriers.Barrier barrier) {
        Names.write(out, barrier.name());
        out.putInt(barrier.parties());
        out.putInt(barrier.arrivals().size());
        for (BarrierArrival arrival : barrier.arrivals()) {
            out.putLong(arrival.index());
            out.putId(arrival.member());
            out.putLong(arrival.token());
        }
    }
}
