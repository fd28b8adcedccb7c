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
 * The writes of one log entry. All of them are validated before any of them is executed. Entries are processed one at a
 * time, on the group's thread.
 */
final class WriteOperation {

    /**
     * A range of bytes in the entry, and the region and offset to which it is written. An atomic operation is not a
     * part; it is stored in {@link #atomic}.
     */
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

    /**
     * Applies all writes, so that readers see either all of them or none. Returns the value that the atomic operation,
     * if any, found at its target.
     */
    long write() {
        touched.forEach(RegionBytes::begin);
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
        touched.forEach(RegionBytes::end);
        return before;
    }

    /**
     * Returns true if there is an atomic operation and it wrote its target. A conditional exchange writes nothing if it
     * finds an unexpected value.
     */
    private boolean isChanged() {
        return atomic != null
                && (atomic.kind() != AtomicOperation.Kind.EXCHANGE_IF
                        || before == (atomic.expected() & atomic.type().mask()));
    }

    /** Returns true if the submitter needs a response, which is the case for an atomic operation. */
    boolean isAnswered() {
        return atomic != null;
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

    /** Receives each range of bytes that the operation has written to a region. */
    interface Listener {
        /**
         * Receives one written range.
         *
         * @param bytes the written bytes, which are valid only during the call
         */
        void wrote(RegionBytes region, long offset, ByteBuffer bytes);
    }
}
