package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.consort.spi.Frame;

/**
 * A batch of records that are written to disk together, with one fsync. It is created and filled on the group's thread,
 * and then handed over to the storage executor.
 *
 * <p>The header is {@code magic 4 | crc of the rest of the header 4 | number 8 | length of the body 4 | records 4}. The
 * body has {@code length 4 | crc 4 | bytes} for each record, where the crc covers the batch's number, the record's
 * position and its bytes. All numbers are little-endian.
 *
 * <p>A batch is written only when the previous batch is stable. So damage that is followed by a valid batch is never
 * just a torn write at the end of the log.
 */
public final class RecordBatch {

    static final int MAGIC = 0x42_54_53_43;
    static final int HEADER_BYTES = 24;
    static final int RECORD_HEADER_BYTES = 8;
    /** The maximum size of a batch. The protocol's windows bound the pending records. */
    static final int LIMIT_BYTES = 1 << 30;

    private static final int INITIAL_BYTES = 1 << 12;
    private static final int NUMBER_AT = 8;

    /**
     * The size of the pieces into which a large batch is split. A batch may hold the whole retained log, and a
     * half-full heap has no room for that in one array.
     */
    private static final int PIECE_BYTES = 1 << 18;

    private final long generation;
    /** The filled pieces that precede {@link #bytes}. No record spans two pieces. */
    private final List<ByteBuffer> full = new ArrayList<>();

    private int fullBytes;
    private ByteBuffer bytes;
    private int records;

    /** Creates an empty batch for the given generation. */
    public RecordBatch(long generation) {
        this(generation, ByteBuffer.allocate(INITIAL_BYTES).order(ByteOrder.LITTLE_ENDIAN));
    }

    private RecordBatch(long generation, ByteBuffer bytes) {
        this.generation = generation;
        this.bytes = bytes.position(HEADER_BYTES);
    }

    /** Returns an empty batch that reuses this batch's buffer. This batch must not be used afterwards. */
    RecordBatch recycle(long nextGeneration) {
        return new RecordBatch(nextGeneration, bytes);
    }

    /** Returns the generation that this batch's records belong to. */
    public long generation() {
        return generation;
    }

    /** Returns the size of this batch on disk, in bytes. */
    public int length() {
        return fullBytes + bytes.position();
    }

    /** Returns true if this batch has no record. */
    public boolean isEmpty() {
        return records == 0;
    }

    /** Appends a record. */
    public void add(Frame record) {
        int length = record.length();
        ensureCapacity(RECORD_HEADER_BYTES + length);
        bytes.putInt(length).putInt(0);
        record.writeTo(bytes);
        records++;
    }

    /** Fills in the header and the checksums for the given batch number, and returns the pieces to write to disk. */
    List<ByteBuffer> sealed(long number) {
        List<ByteBuffer> pieces = new ArrayList<>(full);
        pieces.add(bytes);
        pieces.replaceAll(
                piece -> piece.duplicate().order(ByteOrder.LITTLE_ENDIAN).flip());
        CRC32C crc = new CRC32C();
        int before = 0;
        for (ByteBuffer piece : pieces) {
            for (int at = before == 0 ? HEADER_BYTES : 0; at < piece.limit(); ) {
                int length = piece.getInt(at);
                piece.putInt(
                        at + Integer.BYTES,
                        crcOfRecord(crc, number, before + at, piece.slice(at + RECORD_HEADER_BYTES, length)));
                at += RECORD_HEADER_BYTES + length;
            }
            before += piece.limit();
        }
        ByteBuffer first = pieces.get(0);
        first.putInt(0, MAGIC)
                .putLong(NUMBER_AT, number)
                .putInt(NUMBER_AT + Long.BYTES, length() - HEADER_BYTES)
                .putInt(NUMBER_AT + Long.BYTES + Integer.BYTES, records);
        first.putInt(Integer.BYTES, crcOfHeader(crc, first, 0));
        return pieces;
    }

    static int crcOfHeader(CRC32C crc, ByteBuffer in, int at) {
        crc.reset();
        crc.update(in.slice(at + NUMBER_AT, HEADER_BYTES - NUMBER_AT));
        return (int) crc.getValue();
    }

    /**
     * Returns the checksum of a record. It also covers the record's position within the batch, so that reordered
     * records are detected.
     */
    static int crcOfRecord(CRC32C crc, long number, int place, ByteBuffer record) {
        ByteBuffer salt = ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        salt.putLong(number).putInt(place).putInt(record.remaining()).flip();
        crc.reset();
        crc.update(salt);
        crc.update(record.duplicate());
        return (int) crc.getValue();
    }

    private void ensureCapacity(int more) {
        if (bytes.remaining() >= more) {
            return;
        }
        if (!isEmpty() && bytes.position() + more > PIECE_BYTES) {
            full.add(bytes);
            fullBytes += bytes.position();
            bytes = ByteBuffer.allocate(Math.max(INITIAL_BYTES, more)).order(ByteOrder.LITTLE_ENDIAN);
        } else {
            int capacity = Math.max(Math.min(PIECE_BYTES, 2 * bytes.capacity()), bytes.position() + more);
            bytes = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(bytes.flip());
        }
    }
}
