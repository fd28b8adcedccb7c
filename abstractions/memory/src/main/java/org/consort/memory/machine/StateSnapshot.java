package org.consort.memory.machine;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.List;
import org.consort.spi.model.Snapshot;

/**
 * Writes the state as of one log position, while the log continues. Names and barriers are captured at once. Of the bytes,
 * only the tables of chunks are copied; a region copies a chunk before it changes it. Chunks are written in any order.
 * {@link StateReader} reads the snapshot.
 */
final class StateSnapshot implements Snapshot {

    static final int MAGIC = 0x434d4d32;
    static final int END = 0x454e4421;

    private final byte[] head;
    private final FrozenChunks chunks;

    StateSnapshot(MemoryState state) {
        Regions regions = state.regions();
        // Half of the memory that the regions leave free, for all snapshots together.
        long limitBytes = (Runtime.getRuntime().maxMemory() + regions.takenBytes()) / 2;
        this.head = head(state);
        this.chunks = FrozenChunks.of(
                regions.all(), new FrozenChunks.Room(regions::takenBytes, regions.heldBytes(), limitBytes));
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        out.write(head);
        ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES + (int) RegionBytes.CHUNK_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        int number;
        do {
            LongBuffer words = buffer.clear().position(Integer.BYTES).asLongBuffer();
            number = chunks.next(words);
            buffer.putInt(0, number);
            out.write(buffer.array(), 0, Integer.BYTES + words.position() * Long.BYTES);
        } while (number != FrozenChunks.NO_MORE);
        out.write(buffer.putInt(0, END).array(), 0, Integer.BYTES);
        out.flush();
    }

    @Override
    public void close() {
        chunks.close();
    }

    private static byte[] head(MemoryState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeLong(state.epoch());
            out.writeLong(state.index());
            List<RegionBytes> regions = state.regions().all();
            out.writeInt(regions.size());
            for (RegionBytes region : regions) {
                out.writeUTF(region.name());
                out.writeLong(region.id());
                out.writeLong(region.sizeBytes());
            }
            out.writeInt(state.barriers().all().size());
            for (Barriers.Barrier barrier : state.barriers().all()) {
                write(out, barrier);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, Barriers.Barrier barrier) throws IOException {
        out.writeUTF(barrier.name());
        out.writeInt(barrier.parties());
        out.writeInt(barrier.arrivals().size());
        for (BarrierArrival arrival : barrier.arrivals()) {
            out.writeLong(arrival.index());
            out.writeUTF(arrival.member().name());
            out.writeLong(arrival.member().incarnation());
            out.writeLong(arrival.token());
        }
    }
}
