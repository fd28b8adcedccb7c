package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.consort.host.base.wire.UnknownFormatException;

/**
 * Parses one segment file of a log. It finds the valid batches from the beginning of the file on, and can examine the
 * bytes after them to distinguish a torn write from damage.
 */
final class SegmentReader {

    /**
     * The length of a segment's header: {@code magic 8 | epoch log 8 | generation 8 | segment 8 | number of its first
     * batch 8 | crc of all that 4}.
     */
    static final int HEADER_BYTES = 44;

    private static final FileFormat FORMAT = new FileFormat("CNSTLOG1");
    private static final int CRC_AT = HEADER_BYTES - Integer.BYTES;

    /** Where a record is in the segment. */
    record RecordRange(int offset, int length) {}

    /** A valid batch, with its number, its records, and its start and end offset in the segment. */
    record ValidBatch(long number, List<RecordRange> records, int from, int to) {}

    private final ByteBuffer bytes;
    private final CRC32C crc = new CRC32C();
    private final List<ValidBatch> good = new ArrayList<>();
    private boolean begun;
    private long first;
    private int end;

    private SegmentReader(byte[] content) {
        bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    static ByteBuffer header(LogFileName name, long first) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.put(FORMAT.bytes())
                .putLong(name.epochLog())
                .putLong(name.generation())
                .putLong(name.segment())
                .putLong(first);
        header.putInt(crcOf(new CRC32C(), header, 0, CRC_AT));
        return header.flip();
    }

    /** Parses the content of a segment file, and returns a reader with all valid batches from the file's beginning. */
    static SegmentReader read(LogFileName name, byte[] content) throws UnknownFormatException {
        SegmentReader segment = new SegmentReader(content);
        segment.begun = FORMAT.matches(name.text(), content) && segment.hasHeader(name);
        if (segment.begun) {
            segment.first = segment.bytes.getLong(HEADER_BYTES - Integer.BYTES - Long.BYTES);
            segment.end = HEADER_BYTES;
            // The second attempt skips a damaged mark (an empty batch). Nothing relies on a mark, and the batch after
            // it may have been acknowledged.
            while (segment.takeBatch(segment.end) || segment.takeBatch(segment.end + RecordBatch.HEADER_BYTES)) {
                // Continues for as long as the batches are valid and in order.
            }
        }
        return segment;
    }

    /** Returns true if the segment has a valid header. */
    boolean hasBegun() {
        return begun;
    }

    /** Returns the sequence number of the segment's first batch. */
    long first() {
        return first;
    }

    /** Returns the batch number that follows the last valid batch. */
    long next() {
        return first + good.size();
    }

    /** Returns the offset at which the valid batches end. */
    int validBytes() {
        return end;
    }

    boolean isWhole() {
        return begun && end == bytes.capacity();
    }

    List<ValidBatch> batches() {
        return good;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the raw bytes of a batch, as they were written. */
    ByteBuffer bytesOf(ValidBatch batch) {
        return bytes.slice(batch.from(), batch.to() - batch.from());
    }

    /**
     * Returns true if a later batch follows the invalid data. In that case the invalid data was once stable, so it is
     * damage and not a torn write.
     */
    boolean hasLaterBatch() {
        for (int at = end + 1; at + RecordBatch.HEADER_BYTES <= bytes.capacity(); at++) {
            if (isHeader(at) && bytes.getLong(at + 8) > next()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasHeader(LogFileName name) {
        return bytes.capacity() >= HEADER_BYTES
                && bytes.getLong(8) == name.epochLog()
                && bytes.getLong(16) == name.generation()
                && bytes.getLong(24) == name.segment()
                && bytes.getInt(CRC_AT) == crcOf(crc, bytes, 0, CRC_AT);
    }

    private boolean isHeader(int at) {
        return bytes.getInt(at) == RecordBatch.MAGIC && bytes.getInt(at + 4) == RecordBatch.crcOfHeader(crc, bytes, at);
    }

    private boolean takeBatch(int from) {
        if (from + RecordBatch.HEADER_BYTES > bytes.capacity()
                || !isHeader(from)
                || bytes.getLong(from + 8) != next()) {
            return false;
        }
        int length = bytes.getInt(from + 16);
        int count = bytes.getInt(from + 20);
        int body = from + RecordBatch.HEADER_BYTES;
        if (length < 0 || length > bytes.capacity() - body) {
            return false;
        }
        List<RecordRange> records = new ArrayList<>();
        int at = body;
        while (at < body + length) {
            int record = body + length - at < RecordBatch.RECORD_HEADER_BYTES ? -1 : bytes.getInt(at);
            if (record < 0
                    || record > body + length - at - RecordBatch.RECORD_HEADER_BYTES
                    || !isValid(from, at, record)) {
                return false;
            }
            records.add(new RecordRange(at + RecordBatch.RECORD_HEADER_BYTES, record));
            at += RecordBatch.RECORD_HEADER_BYTES + record;
        }
        if (records.size() != count) {
            return false;
        }
        if (count == 0) {
            // A batch without records is a mark, which only shows that everything before it was stable.
            end = at;
            return true;
        }
        good.add(new ValidBatch(next(), records, from, at));
        end = at;
        return true;
    }

    private boolean isValid(int batch, int at, int length) {
        ByteBuffer record = bytes.slice(at + RecordBatch.RECORD_HEADER_BYTES, length);
        return bytes.getInt(at + 4) == RecordBatch.crcOfRecord(crc, next(), at - batch, record);
    }

    private static int crcOf(CRC32C crc, ByteBuffer in, int from, int length) {
        crc.reset();
        crc.update(in.slice(from, length));
        return (int) crc.getValue();
    }
}
