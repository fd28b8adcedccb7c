package org.consort.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.consort.spi.memory.WrittenRange;
import org.jspecify.annotations.Nullable;

/**
 * A set of buffered writes, tracked byte by byte, so that two members that write to different bytes of one word do not
 * overwrite each other. Not thread-safe, although several threads may read it concurrently while it is not modified.
 */
final class WriteSet {

    /** The written lines, indexed by region ID. */
    private final TreeMap<Long, DirtyLines> regions = new TreeMap<>();

    /** The lines of the region that was written last, which saves most lookups. */
    private @Nullable DirtyLines last;

    private long cost;

    boolean isEmpty() {
        return regions.isEmpty();
    }

    /** Returns the approximate size of a log entry that contains these writes, in bytes. */
    long cost() {
        return cost;
    }

    void put(long region, long offset, int width, long bits) {
        cost += toWrite(region).put(offset, width, bits);
    }

    /** Writes an aligned word if it lies in the line that was written last. Otherwise returns false. */
    boolean putInLastLine(long region, long offset, long bits) {
        DirtyLines lines = last;
        if (lines == null || lines.region() != region || !lines.isInLastLine(offset)) {
            return false;
        }
        cost += lines.putInLastLine(offset, bits);
        return true;
    }

    void put(long region, long offset, byte[] bytes) {
        cost += toWrite(region).put(offset, bytes);
    }

    /**
     * Returns a mask for the number at this offset, in which each byte that was written is {@code 0xff} and all other
     * bytes are 0.
     */
    long mask(long region, long offset, int width) {
        DirtyLines lines = find(region);
        return lines == null ? 0 : lines.mask(offset, width);
    }

    /** Returns the bits of the number at this offset. Only the bytes in its {@link #mask} are meaningful. */
    long bits(long region, long offset, int width) {
        DirtyLines lines = find(region);
        return lines == null ? 0 : lines.bits(offset, width);
    }

    /**
     * Copies the written bytes of this range into {@code bytes}, and marks them in {@code decided}. Skips the positions
     * that are already marked, because a newer write has determined their value.
     *
     * @param decided a bit mask for each line that the range touches
     */
    void over(long region, long offset, byte[] bytes, long[] decided) {
        DirtyLines lines = find(region);
        if (lines != null) {
            lines.over(offset, bytes, decided, true);
        }
    }

    /** Marks positions as {@link #over} does, but leaves {@code bytes} unchanged. */
    void decide(long region, long offset, byte[] bytes, long[] decided) {
        DirtyLines lines = find(region);
        if (lines != null) {
            lines.over(offset, bytes, decided, false);
        }
    }

    /** Returns a copy for reading the given range. It must not be released. */
    WriteSet part(long region, long offset, int length) {
        WriteSet part = new WriteSet();
        DirtyLines lines = find(region);
        if (lines != null) {
            part.regions.put(region, lines.part(offset, length));
        }
        return part;
    }

    /** Returns the bytes of this set that the other set has not written. The result must not be modified. */
    WriteSet without(WriteSet other) {
        if (other.isEmpty()) {
            return this;
        }
        WriteSet rest = new WriteSet();
        for (WrittenRange run : runs()) {
            for (int i = 0; i < run.bytes().length; i++) {
                if (other.mask(run.region(), run.offset() + i, 1) == 0) {
                    rest.put(run.region(), run.offset() + i, 1, run.bytes()[i]);
                }
            }
        }
        return rest;
    }

    /** Returns all runs of consecutive written bytes, ordered by region and offset. */
    List<WrittenRange> runs() {
        List<WrittenRange> runs = new ArrayList<>();
        regions.forEach((region, lines) -> lines.addRuns(runs));
        return runs;
    }

    private @Nullable DirtyLines find(long region) {
        return last != null && last.region() == region ? last : regions.get(region);
    }

    private DirtyLines toWrite(long region) {
        if (last == null || last.region() != region) {
            last = regions.computeIfAbsent(region, DirtyLines::new);
        }
        return last;
    }
}
