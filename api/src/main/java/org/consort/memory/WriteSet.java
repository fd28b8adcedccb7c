package org.consort.memory;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.spi.memory.WrittenRange;
import org.jspecify.annotations.Nullable;

/**
 * Exactly the bytes that were written: two members that write to different bytes of one word do not overwrite each
 * other. For one thread, or for several that only read.
 */
final class WriteSet {

    /** By region, then by the number of the line. */
    private final TreeMap<Long, TreeMap<Long, DirtyLine>> regions = new TreeMap<>();

    private long cost;

    boolean isEmpty() {
        return regions.isEmpty();
    }

    /** The approximate size of an entry with it. */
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

    /** A mask with all bits of those bytes of a number that were written. */
    long mask(long region, long offset, int width) {
        return number(region, offset, width, true);
    }

    /** The bits of those bytes of a number that were written. */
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

    /** Copies each byte that this set has, unless a newer write has already decided it. */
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

    /** Marks the bytes that this set has as decided, without copying them. */
    void decide(long region, long offset, boolean[] decided) {
        over(region, offset, new byte[decided.length], decided);
    }

    /** A copy of its bytes in a range. */
    WriteSet part(long region, long offset, long length) {
        WriteSet part = new WriteSet();
        for (WrittenRange run : runs(region, regions.getOrDefault(region, new TreeMap<>()), offset, length)) {
            part.put(region, run.offset(), run.bytes());
        }
        return part;
    }

    /** The bytes that this set has and the other does not. */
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

    /** The bytes of both sets; where both have a byte, that of the other counts. */
    WriteSet under(WriteSet other) {
        WriteSet both = new WriteSet();
        runs().forEach(run -> both.put(run.region(), run.offset(), run.bytes()));
        other.runs().forEach(run -> both.put(run.region(), run.offset(), run.bytes()));
        return both;
    }

    private boolean has(long region, long offset) {
        return mask(region, offset, 1) != 0;
    }

    /** All runs, ordered by region and offset. */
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
