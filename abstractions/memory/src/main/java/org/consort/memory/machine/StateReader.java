package org.consort.memory.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.consort.memory.BarrierResult;
import org.consort.memory.RegionInfo;
import org.consort.models.ByteStreamReader;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Reads what {@link StateSnapshot} wrote, chunk by chunk. Checks everything, and throws {@link MalformedException} if
 * the data is invalid.
 */
final class StateReader {

    private final ByteStreamReader in;
    private final LongConsumer progress;
    private long taken;
    private final byte[] bytes = new byte[(int) RegionBytes.CHUNK_BYTES];

    /**
     * Creates a reader for one snapshot.
     *
     * @param progress called periodically with the memory that the state takes so far, in bytes
     */
    StateReader(ByteStreamReader in, LongConsumer progress) {
        this.progress = progress;
        this.in = in;
    }

    MemoryState read() throws IOException {
        ByteReader head = in.getSection(SnapshotFormat.ANY_LENGTH);
        MemoryState state = new MemoryState();
        state.at(natural(head), natural(head));
        long last = -1;
        for (int left = head.getInt(0, Limits.REGIONS); left > 0; left--) {
            last = readRegion(head, state, last);
        }
        readBarriers(head, state);
        head.atEnd();
        readChunks(state.regions().all());
        return state;
    }

    private long readRegion(ByteReader head, MemoryState state, long last) {
        String name = Names.read(head);
        long id = natural(head);
        long size = natural(head);
        Regions regions = state.regions();
        in.check(
                id > last
                        && id <= state.index()
                        && size >= 1
                        && size <= RegionInfo.MAX_SIZE_BYTES
                        && regions.sizeBytes() <= Limits.ALL_BYTES - size
                        && regions.get(name) == null,
                "an invalid region");
        regions.add(new RegionBytes(name, id, size));
        return id;
    }

    private void readBarriers(ByteReader head, MemoryState state) {
        String before = "";
        for (int left = head.getInt(0, Limits.ARRIVALS); left > 0; left--) {
            String name = Names.read(head);
            in.check(name.compareTo(before) > 0, "barriers out of order");
            before = name;
            int parties = head.getInt(0, BarrierResult.MAX_PARTIES);
            readArrivals(head, state, name, parties);
        }
        in.check(state.barriers().waiting() <= Limits.ARRIVALS, "too many waiting parties");
    }

    private void readArrivals(ByteReader head, MemoryState state, String name, int parties) {
        long last = -1;
        for (int left = head.getInt(1, parties - 1); left > 0; left--) {
            long index = natural(head);
            in.check(index > last && index <= state.index(), "arrivals out of order");
            last = index;
            state.barriers().adopt(name, parties, new BarrierArrival(index, head.getId(), head.getLong()));
        }
    }

    /**
     * Reads the chunks of all regions. They are numbered consecutively from the first region to the last, and may
     * appear in any order.
     */
    private void readChunks(List<RegionBytes> regions) throws IOException {
        TreeMap<Integer, RegionBytes> firsts = new TreeMap<>();
        int count = 0;
        for (RegionBytes region : regions) {
            firsts.put(count, region);
            count += region.chunkCount();
        }
        for (int number = number(); number != FrozenChunks.NO_MORE; number = number()) {
            in.check(number >= 0 && number < count, "chunk " + number + " of " + count);
            Map.Entry<Integer, RegionBytes> first = requireNonNull(firsts.floorEntry(number));
            readChunk(first.getValue(), number - first.getKey());
        }
    }

    private void readChunk(RegionBytes region, int number) throws IOException {
        in.check(!region.has(number), "a duplicate chunk");
        long[] chunk = new long[region.wordsOf(number)];
        in.getRaw(bytes, chunk.length * Long.BYTES);
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(chunk);
        checkTail(region, number, chunk);
        region.adopt(number, chunk);
        taken += (long) chunk.length * Long.BYTES;
        progress.accept(taken);
    }

    /** The unused bytes after the end of a region must be 0. */
    private void checkTail(RegionBytes region, int number, long[] chunk) {
        int rest = (int) (region.sizeBytes() & 7);
        if (number == region.chunkCount() - 1 && rest > 0) {
            in.check(chunk[chunk.length - 1] >>> 8 * rest == 0, "bytes after the end of a region");
        }
    }

    private int number() throws IOException {
        return in.fields(Integer.BYTES).getInt();
    }

    private static long natural(ByteReader fields) {
        return fields.getLong(0, Long.MAX_VALUE);
    }
}
