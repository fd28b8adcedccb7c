package org.consort.memory;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.consort.spi.memory.WrittenRange;

/**
 * The buffered writes to one region, in lines of 64 bytes. Each line has a bit mask that records which of its bytes
 * were written. Several threads may read concurrently while no thread writes.
 *
 * <p>Lines are stored in slots of flat arrays, in the order of their first write, so that a write allocates nothing
 * until the arrays are full. A hash table with linear probing maps line numbers to slots.
 */
final class DirtyLines {

    static final int LINE_BYTES = 64;

    /** The overhead of each run of consecutive written bytes in a log entry, in bytes. */
    static final int RUN_BYTES = 12;

    private static final int LINE_SHIFT = 6;
    private static final int ABSENT = -1;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long region;
    private long[] numbers = new long[1];
    private long[] masks = new long[1];
    private byte[] bytes = new byte[LINE_BYTES];

    /** Each element is a slot plus 1, or 0 if it is free. At least half of the elements are free. */
    private int[] table = new int[2];

    private int count;

    // Consecutive writes usually go to the same line.
    private long lastNumber = ABSENT;
    private int lastSlot;

    DirtyLines(long region) {
        this.region = region;
    }

    long region() {
        return region;
    }

    /** Writes the low {@code width} bytes of a number. Returns by how many bytes the log entry grows. */
    int put(long offset, int width, long bits) {
        int at = (int) offset & LINE_BYTES - 1;
        if (width != Long.BYTES || at > LINE_BYTES - Long.BYTES) {
            return putBytewise(offset, width, bits);
        }
        slotToWrite(offset >>> LINE_SHIFT);
        return putInLastLine(offset, bits);
    }

    boolean isInLastLine(long offset) {
        return offset >>> LINE_SHIFT == lastNumber;
    }

    /** Writes 8 bytes that lie in the line that was written last. Returns by how many bytes the log entry grows. */
    int putInLastLine(long offset, long bits) {
        int at = (int) offset & LINE_BYTES - 1;
        LONG.set(bytes, lastSlot * LINE_BYTES + at, bits);
        return mark(lastSlot, 0xffL << at);
    }

    private int putBytewise(long offset, int width, long bits) {
        int growth = 0;
        for (int done = 0; done < width; ) {
            int at = (int) (offset + done) & LINE_BYTES - 1;
            int length = Math.min(LINE_BYTES - at, width - done);
            int slot = slotToWrite(offset + done >>> LINE_SHIFT);
            for (int i = 0; i < length; i++) {
                bytes[slot * LINE_BYTES + at + i] = (byte) (bits >>> 8 * (done + i));
            }
            growth += mark(slot, span(at, length));
            done += length;
        }
        return growth;
    }

    /** Writes bytes. Returns by how many bytes the log entry grows. */
    int put(long offset, byte[] source) {
        ensureCapacity(count + source.length / LINE_BYTES);
        int growth = 0;
        for (int done = 0; done < source.length; ) {
            int at = (int) (offset + done) & LINE_BYTES - 1;
            int length = Math.min(LINE_BYTES - at, source.length - done);
            int slot = slotToWrite(offset + done >>> LINE_SHIFT);
            System.arraycopy(source, done, bytes, slot * LINE_BYTES + at, length);
            growth += mark(slot, span(at, length));
            done += length;
        }
        return growth;
    }

    /** Returns a mask for the number at this offset, in which written bytes are {@code 0xff} and all others are 0. */
    long mask(long offset, int width) {
        int at = (int) offset & LINE_BYTES - 1;
        long written = maskOf(offset >>> LINE_SHIFT) >>> at;
        if (at + width > LINE_BYTES) {
            written |= maskOf((offset >>> LINE_SHIFT) + 1) << LINE_BYTES - at;
        }
        return toByteMask(written & span(0, width));
    }

    /** Returns the bits of the number at this offset. Only the bytes in its {@link #mask} are meaningful. */
    long bits(long offset, int width) {
        int at = (int) offset & LINE_BYTES - 1;
        int from = Math.min(at, LINE_BYTES - Long.BYTES);
        long bits = longAt(offset >>> LINE_SHIFT, from) >>> 8 * (at - from);
        if (at + width > LINE_BYTES) {
            bits |= longAt((offset >>> LINE_SHIFT) + 1, 0) << 8 * (LINE_BYTES - at);
        }
        return bits;
    }

    /**
     * Marks the written bytes of a range as decided. Those that were not decided yet are copied into the range if
     * {@code copies} is true.
     *
     * @param decided a bit mask for each line that the range touches
     */
    void over(long offset, byte[] range, long[] decided, boolean copies) {
        for (int done = 0, line = 0; done < range.length; line++) {
            int at = (int) (offset + done) & LINE_BYTES - 1;
            int length = Math.min(LINE_BYTES - at, range.length - done);
            int slot = slotOf(offset + done >>> LINE_SHIFT);
            long rest = slot == ABSENT ? 0 : masks[slot] & span(at, length) & ~decided[line];
            decided[line] |= rest;
            for (; copies && rest != 0; rest = withoutFirstRun(rest)) {
                int first = Long.numberOfTrailingZeros(rest);
                System.arraycopy(bytes, slot * LINE_BYTES + first, range, done + first - at, firstRunLength(rest));
            }
            done += length;
        }
    }

    /** Returns a copy of the lines that a range touches. */
    DirtyLines part(long offset, int length) {
        DirtyLines part = new DirtyLines(region);
        for (long number = offset >>> LINE_SHIFT; number << LINE_SHIFT < offset + length; number++) {
            int slot = slotOf(number);
            if (slot != ABSENT) {
                int copy = part.slotToWrite(number);
                part.masks[copy] = masks[slot];
                System.arraycopy(bytes, slot * LINE_BYTES, part.bytes, copy * LINE_BYTES, LINE_BYTES);
            }
        }
        return part;
    }

    /** Appends all runs of consecutive written bytes to the list, ordered by offset. */
    void addRuns(List<WrittenRange> runs) {
        long[] sorted = Arrays.copyOf(numbers, count);
        Arrays.sort(sorted);
        long start = 0;
        long end = 0;
        for (long number : sorted) {
            for (long rest = maskOf(number); rest != 0; rest = withoutFirstRun(rest)) {
                long from = (number << LINE_SHIFT) + Long.numberOfTrailingZeros(rest);
                if (from != end) {
                    addRun(runs, start, end);
                    start = from;
                }
                end = from + firstRunLength(rest);
            }
        }
        addRun(runs, start, end);
    }

    private void addRun(List<WrittenRange> runs, long start, long end) {
        if (start == end) {
            return;
        }
        byte[] run = new byte[(int) (end - start)];
        for (int done = 0; done < run.length; ) {
            int at = (int) (start + done) & LINE_BYTES - 1;
            int length = Math.min(LINE_BYTES - at, run.length - done);
            System.arraycopy(bytes, slotOf(start + done >>> LINE_SHIFT) * LINE_BYTES + at, run, done, length);
            done += length;
        }
        runs.add(new WrittenRange(region, start, run));
    }

    private int mark(int slot, long written) {
        long before = masks[slot];
        masks[slot] = before | written;
        return cost(before | written) - cost(before);
    }

    private long maskOf(long number) {
        int slot = slotOf(number);
        return slot == ABSENT ? 0 : masks[slot];
    }

    private long longAt(long number, int at) {
        int slot = slotOf(number);
        return slot == ABSENT ? 0 : (long) LONG.get(bytes, slot * LINE_BYTES + at);
    }

    private int slotOf(long number) {
        return table[position(number)] - 1;
    }

    private int slotToWrite(long number) {
        if (number != lastNumber) {
            lastSlot = findOrAdd(number);
            lastNumber = number;
        }
        return lastSlot;
    }

    private int findOrAdd(long number) {
        int slot = slotOf(number);
        if (slot == ABSENT) {
            ensureCapacity(count + 1);
            slot = count++;
            numbers[slot] = number;
            table[position(number)] = slot + 1;
        }
        return slot;
    }

    /** Returns the position in the table that refers to this line, or the free position where it belongs. */
    private int position(long number) {
        int last = table.length - 1;
        int position = (int) (number * 0x9e3779b97f4a7c15L >>> Long.numberOfLeadingZeros(last));
        while (table[position] != 0 && numbers[table[position] - 1] != number) {
            position = position + 1 & last;
        }
        return position;
    }

    private void ensureCapacity(int lines) {
        if (lines <= numbers.length) {
            return;
        }
        int capacity = Integer.highestOneBit(lines - 1) << 1;
        numbers = Arrays.copyOf(numbers, capacity);
        masks = Arrays.copyOf(masks, capacity);
        bytes = Arrays.copyOf(bytes, capacity * LINE_BYTES);
        table = new int[2 * capacity];
        for (int slot = 0; slot < count; slot++) {
            table[position(numbers[slot])] = slot + 1;
        }
    }

    /** Returns the number of bytes that a line with this mask occupies in a log entry. */
    private static int cost(long mask) {
        return Long.bitCount(mask) + RUN_BYTES * Long.bitCount(mask & ~(mask << 1));
    }

    /** Returns a mask of {@code length} bits, at least 1, that begins at bit {@code at}. */
    private static long span(int at, int length) {
        return -1L >>> Long.SIZE - length << at;
    }

    private static int firstRunLength(long mask) {
        return Long.numberOfTrailingZeros(~(mask >>> Long.numberOfTrailingZeros(mask)));
    }

    private static long withoutFirstRun(long mask) {
        return mask & mask + Long.lowestOneBit(mask);
    }

    /** Widens each of the low 8 bits to a byte. */
    private static long toByteMask(long bits) {
        long bitInEachByte = bits * 0x0101010101010101L & 0x8040201008040201L;
        return (bitInEachByte + 0x7f7f7f7f7f7f7f7fL >>> 7 & 0x0101010101010101L) * 0xff;
    }
}
