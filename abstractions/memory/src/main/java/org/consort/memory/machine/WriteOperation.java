package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.memory.MemoryError;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.PrimitiveType;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one entry. It is checked as a whole first, and then executed as a whole. One entry at a time, on the
 * group's thread.
 */
final class WriteOperation {

    /** Bytes in the entry, and where they are written. An atomic operation is in {@link #atomic}. */
    record Part(RegionBytes region, long offset, int position, int length) {}

    private static final AtomicOperation.Kind[] KINDS = AtomicOperation.Kind.values();
    private static final PrimitiveType[] TYPES = PrimitiveType.values();

    private final ByteReader in;
    private final List<Part> parts = new ArrayList<>(2);
    private final List<RegionBytes> touched = new ArrayList<>(1);
    private @Nullable AtomicOperation atomic;
    private @Nullable RegionBytes target;
    private long before;
    private long after;

    private WriteOperation(ByteReader in) {
        this.in = in;
    }

    /**
     * Decodes and checks an entry.
     *
     * @throws MalformedException if the entry can't be decoded
     * @throws DeclinedException if it can't be executed
     */
    static WriteOperation read(ByteReader in, Regions regions) {
        WriteOperation operation = new WriteOperation(in);
        for (int groups = in.getInt(0, Limits.REGIONS); groups > 0; groups--) {
            RegionBytes region = regions.find(in.getLong());
            operation.touch(region);
            for (int runs = in.getInt(1, Integer.MAX_VALUE); runs > 0; runs--) {
                long offset = in.getLong();
                int length = in.getInt(1, Integer.MAX_VALUE);
                check(region, offset, length);
                operation.parts.add(new Part(region, offset, in.skip(length), length));
            }
        }
        operation.readAtomic(in.getByte(), regions);
        in.atEnd();
        return operation;
    }

    private void readAtomic(int kind, Regions regions) {
        if (kind == 0) {
            return;
        }
        RegionBytes region = regions.find(in.getLong());
        long offset = in.getLong();
        int type = in.getByte();
        long expected = in.getLong();
        long operand = in.getLong();
        if (kind > KINDS.length || type >= TYPES.length) {
            throw new MalformedException("operation " + kind + " of a number of type " + type);
        }
        PrimitiveType number = TYPES[type];
        check(region, offset, number.width());
        if (offset % number.width() != 0) {
            throw new DeclinedException(
                    MemoryError.MISALIGNED,
                    "an atomic operation on a " + number + " at offset " + offset
                            + " is not aligned: use a multiple of " + number.width());
        }
        try {
            atomic = new AtomicOperation(KINDS[kind - 1], region.id(), offset, number, expected, operand);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        target = region;
        touch(region);
    }

    private static void check(RegionBytes region, long offset, int length) {
        if (offset < 0 || offset > region.sizeBytes() - length) {
            throw new DeclinedException(
                    MemoryError.OUT_OF_RANGE,
                    length + " bytes at offset " + offset + " are outside region '" + region.name() + "', which has "
                            + region.sizeBytes() + " bytes");
        }
    }

    private void touch(RegionBytes region) {
        if (!touched.contains(region)) {
            touched.add(region);
        }
    }

    /** Writes everything, so that no reader sees only a part. Returns the number that the atomic operation found. */
    long write() {
        boolean isOneWord = isOneWord();
        if (!isOneWord) {
            touched.forEach(RegionBytes::begin);
        }
        for (Part part : parts) {
            part.region().write(part.offset(), in.buffer(), part.position(), part.length());
        }
        if (atomic != null && target != null) {
            int width = atomic.type().width();
            before = target.bits(atomic.offset(), width);
            after = atomic.apply(before);
            if (isChanged()) {
                target.write(atomic.offset(), width, after);
            }
        }
        touched.forEach(isOneWord ? RegionBytes::wrote : RegionBytes::end);
        return before;
    }

    /** Whether the atomic operation wrote something. It did not if it found another value than the expected one. */
    private boolean isChanged() {
        return atomic != null
                && (atomic.kind() != AtomicOperation.Kind.EXCHANGE_IF
                        || before == (atomic.expected() & atomic.type().mask()));
    }

    /** Whether the submitter needs the result. */
    boolean isAnswered() {
        return atomic != null;
    }

    private boolean isOneWord() {
        if (parts.isEmpty()) {
            return true;
        }
        Part first = parts.get(0);
        return atomic == null && parts.size() == 1 && (first.offset() & 7) + first.length() <= Long.BYTES;
    }

    /** Reports to a listener what was written, part by part. */
    void report(Listener listener) {
        ByteBuffer all = in.buffer();
        for (Part part : parts) {
            listener.wrote(part.region(), part.offset(), all.slice(part.position(), part.length()));
        }
        if (atomic != null && target != null && isChanged()) {
            ByteBuffer bits = ByteBuffer.allocate(Long.BYTES)
                    .order(java.nio.ByteOrder.LITTLE_ENDIAN)
                    .putLong(0, after);
            listener.wrote(target, atomic.offset(), bits.limit(atomic.type().width()));
        }
    }

    /** Receives the written ranges. */
    interface Listener {
        /** @param bytes borrowed for the call */
        void wrote(RegionBytes region, long offset, ByteBuffer bytes);
    }
}
