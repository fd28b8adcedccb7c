package org.consort.memory.machine;

import static java.util.Objects.requireNonNull;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.consort.MemberId;
import org.consort.memory.BarrierResult;
import org.consort.memory.RegionInfo;

/** Reads what {@link StateSnapshot} wrote, chunk by chunk. Checks everything, and throws an {@link IOException} if the data is invalid. */
final class StateReader {

    private static final int BUFFER_BYTES = 1 << 16;

    private final DataInputStream in;
    private final LongConsumer progress;
    private long taken;
    private final byte[] bytes = new byte[(int) RegionBytes.CHUNK_BYTES];

    /** @param progress called from time to time with the memory that the state takes so far, in bytes */
    StateReader(InputStream in, LongConsumer progress) {
        this.progress = progress;
        this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
    }

    MemoryState read() throws IOException {
        check(in.readInt() == StateSnapshot.MAGIC, "it does not begin like a snapshot of a memory");
        MemoryState state = new MemoryState();
        state.at(natural(), natural());
        long last = -1;
        for (int left = count(Limits.REGIONS); left > 0; left--) {
            last = readRegion(state, last);
        }
        readBarriers(state);
        readChunks(state.regions().all());
        check(number() == StateSnapshot.END, "it does not end where it should");
        return state;
    }

    private long readRegion(MemoryState state, long last) throws IOException {
        String name = in.readUTF();
        long id = natural();
        long size = natural();
        Regions regions = state.regions();
        check(
                RegionNames.isName(name)
                        && id > last
                        && id <= state.index()
                        && size >= 1
                        && size <= RegionInfo.SIZE_LIMIT
                        && regions.sizeBytes() <= Limits.ALL_BYTES - size
                        && regions.get(name) == null,
                "an invalid region");
        regions.add(new RegionBytes(name, id, size));
        return id;
    }

    private void readBarriers(MemoryState state) throws IOException {
        String before = "";
        for (int left = count(Limits.ARRIVALS); left > 0; left--) {
            String name = in.readUTF();
            check(RegionNames.isName(name) && name.compareTo(before) > 0, "barriers out of order");
            before = name;
            int parties = count(BarrierResult.PARTIES);
            int arrivals = count(parties);
            check(arrivals > 0 && arrivals < parties, "an invalid barrier");
            readArrivals(state, name, parties, arrivals);
        }
        check(state.barriers().waiting() <= Limits.ARRIVALS, "too many parties wait");
    }

    private void readArrivals(MemoryState state, String name, int parties, int count) throws IOException {
        long last = -1;
        for (int left = count; left > 0; left--) {
            long index = natural();
            check(index > last && index <= state.index(), "arrivals out of order");
            last = index;
            state.barriers().adopt(name, parties, new BarrierArrival(index, readMember(), in.readLong()));
        }
    }

    private MemberId readMember() throws IOException {
        try {
            return new MemberId(in.readUTF(), in.readLong());
        } catch (IllegalArgumentException e) {
            throw new IOException("the snapshot of the memory is invalid: an invalid member waits", e);
        }
    }

    /** Chunks are numbered consecutively, from the first region to the last, and come in any order. */
    private void readChunks(List<RegionBytes> regions) throws IOException {
        TreeMap<Integer, RegionBytes> firsts = new TreeMap<>();
        int count = 0;
        for (RegionBytes region : regions) {
            firsts.put(count, region);
            count += region.chunkCount();
        }
        for (int number = number(); number != FrozenChunks.NO_MORE; number = number()) {
            check(number >= 0 && number < count, "chunk " + number + " of " + count);
            Map.Entry<Integer, RegionBytes> first = requireNonNull(firsts.floorEntry(number));
            readChunk(first.getValue(), number - first.getKey());
        }
    }

    private void readChunk(RegionBytes region, int number) throws IOException {
        check(!region.has(number), "a duplicate chunk");
        long[] chunk = new long[region.wordsOf(number)];
        in.readFully(bytes, 0, chunk.length * Long.BYTES);
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(chunk);
        checkTail(region, number, chunk);
        region.adopt(number, chunk);
        taken += (long) chunk.length * Long.BYTES;
        progress.accept(taken);
    }

    /** The unused bytes after the end of a region must be 0. */
    private static void checkTail(RegionBytes region, int number, long[] chunk) throws IOException {
        int rest = (int) (region.sizeBytes() & 7);
        if (number == region.chunkCount() - 1 && rest > 0) {
            check(chunk[chunk.length - 1] >>> 8 * rest == 0, "bytes after the end of a region");
        }
    }

    /** Numbers between chunks are little-endian, as the chunks are. */
    private int number() throws IOException {
        return Integer.reverseBytes(in.readInt());
    }

    private long natural() throws IOException {
        long value = in.readLong();
        check(value >= 0, "a negative number");
        return value;
    }

    private int count(int most) throws IOException {
        int count = in.readInt();
        check(count >= 0 && count <= most, "a count of " + count);
        return count;
    }

    private static void check(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw new IOException("the snapshot of the memory is invalid: " + otherwise);
        }
    }
}
