package org.consort.memory;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.spi.memory.WrittenRange;
import org.jspecify.annotations.Nullable;

/**
 * A set of buffered writes, tracked byte by byte, so that two members that write to different bytes of one word do not
 * overwrite each other. Not thread-safe, although several threads may read it concurrently while it is not modified.
 */
final class WriteSet {

    /** The written lines, indexed by region ID and then by line number. */
    private final TreeMap<Long, TreeMap<Long, DirtyLine>> regions = new TreeMap<>();

    private long cost;

    boolean isEmpty() {
        return regions.isEmpty();
    }

    /** Returns the approximate size of a log entry that contains these writes, in bytes. */
    long cost() {
        return cost;
    }

    void put(long region, long offset, int width, long bits) {
        byte[] bytes = new byte[width];
        for (int i = 0; i < width; i++) {
            bytes[i] = (byte) (bits >>> 8 * i);
        }
        put(region, offset, bytes);
    }

    void put(long region, long offset, byte[] bytes) {
        TreeMap<Long, DirtyLine> lines = regions.computeIfAbsent(region, r -> new TreeMap<>());
        for (int at = 0; at < bytes.length; ) {
            int in = (int) ((offset + at) % DirtyLine.BYTES);
            int count = Math.min(DirtyLine.BYTES - in, bytes.length - at);
            DirtyLine line = lines.computeIfAbsent((offset + at) / DirtyLine.BYTES, l -> new DirtyLine());
            cost -= line.cost();
            line.put(in, bytes, at, count);
            cost += line.cost();
            at += count;
        }
    }

    /**
     * Returns a mask for the number at this offset, in which each byte that was written is {@code 0xff} and all other
     * bytes are 0.
     */
    long mask(long region, long offset, int width) {
        return number(region, offset, width, true);
    }

    /** Returns the written bytes of the number at this offset. Bytes that were not written are 0. */
    long bits(long region, long offset, int width) {
        return number(region, offset, width, false);
    }

    private long number(long region, long offset, int width, boolean mask) {
        TreeMap<Long, DirtyLine> lines = regions.get(region);
        if (lines == null) {
            return 0;
        }
        int at = (int) (offset % DirtyLine.BYTES);
        int here = Math.min(width, DirtyLine.BYTES - at);
        long all = number(lines.get(offset / DirtyLine.BYTES), at, here, mask);
        if (here < width) {
            all |= number(lines.get(offset / DirtyLine.BYTES + 1), 0, width - here, mask) << 8 * here;
        }
        return all;
    }

    private static long number(@Nullable DirtyLine line, int at, int width, boolean mask) {
        long all = 0;
        for (int i = 0; line != null && i < width; i++) {
            if (line.has(at + i)) {
                all |= (mask ? 0xffL : line.get(at + i) & 0xffL) << 8 * i;
            }
        }
        return all;
    }

    /**
     * Copies the written bytes of this range into {@code bytes}, and marks them in {@code decided}. Skips the positions
     * that are already marked, because a newer write has determined their value.
     */
    void over(long region, long offset, byte[] bytes, boolean[] decided) {
        TreeMap<Long, DirtyLine> lines = regions.get(region);
        for (int at = 0; lines != null && at < bytes.length; ) {
            int in = (int) ((offset + at) % DirtyLine.BYTES);
            int count = Math.min(DirtyLine.BYTES - in, bytes.length - at);
            DirtyLine line = lines.get((offset + at) / DirtyLine.BYTES);
            for (int i = 0; line != null && i < count; i++) {
                if (!decided[at + i] && line.has(in + i)) {
                    bytes[at + i] = line.get(in + i);
                    decided[at + i] = true;
                }
            }
            at += count;
        }
    }

    /** Sets {@code decided[i]} to true if this set has written the byte at {@code offset + i} of the region. */
    void decide(long region, long offset, boolean[] decided) {
        over(region, offset, new byte[decided.length], decided);
    }

    /** Returns a new write set with only the writes that fall within the given range. */
    WriteSet part(long region, long offset, long length) {
        WriteSet part = new WriteSet();
        for (WrittenRange run : runs(region, regions.getOrDefault(region, new TreeMap<>()), offset, length)) {
            part.put(region, run.offset(), run.bytes());
        }
        return part;
    }

    /** Returns a new write set with the bytes of this set that the other set has not written. */
    WriteSet without(WriteSet other) {
        WriteSet rest = new WriteSet();
        for (WrittenRange run : runs()) {
            for (int i = 0; i < run.bytes().length; i++) {
                if (!other.has(run.region(), run.offset() + i)) {
                    rest.put(run.region(), run.offset() + i, 1, run.bytes()[i]);
                }
            }
        }
        return rest;
    }

    /**
     * Returns the union of both sets. Where both sets have written the same byte, the other set's value takes
     * precedence.
     */
    WriteSet under(WriteSet other) {
        WriteSet both = new WriteSet();
        runs().forEach(run -> both.put(run.region(), run.offset(), run.bytes()));
        other.runs().forEach(run -> both.put(run.region(), run.offset(), run.bytes()));
        return both;
    }

    private boolean has(long region, long offset) {
        return mask(region, offset, 1) != 0;
    }

    /** Returns all runs of consecutive written bytes, ordered by region and offset. */
    List<WrittenRange> runs() {
        List<WrittenRange> runs = new ArrayList<>();
        regions.forEach((region, lines) -> runs.addAll(runs(region, lines, 0, Long.MAX_VALUE)));
        return runs;
    }

    private static List<WrittenRange> runs(long region, TreeMap<Long, DirtyLine> lines, long offset, long length) {
        List<WrittenRange> runs = new ArrayList<>();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long end = length > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + length;
        long next = -1;
        for (Map.Entry<Long, DirtyLine> each :
                lines.tailMap(offset / DirtyLine.BYTES, true).entrySet()) {
            DirtyLine line = each.getValue();
            long base = each.getKey() * DirtyLine.BYTES;
            if (base >= end) {
                break;
            }
            for (int at = line.next(0); at < DirtyLine.BYTES; at = line.next(line.end(at))) {
                long from = Math.max(base + at, offset);
                long to = Math.min(base + line.end(at), end);
                if (from >= to) {
                    continue;
                }
                if (from != next) {
                    close(runs, region, next, bytes);
                }
                bytes.write(line.bytes(), (int) (from - base), (int) (to - from));
                next = to;
            }
        }
        close(runs, region, next, bytes);
        return runs;
    }

    private static void close(List<WrittenRange> runs, long region, long end, ByteArrayOutputStream bytes) {
        if (bytes.size() > 0) {
            runs.add(new WrittenRange(region, end - bytes.size(), bytes.toByteArray()));
            bytes.reset();
        }
    }
}
