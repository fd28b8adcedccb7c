package org.consort.host.direct;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/** Splits the incoming byte stream from one member into {@linkplain RecordType records}. Runs on the group's thread. */
final class RecordReader {

    /**
     * A complete record.
     *
     * @param length the length of the payload
     * @param payload null if it was skipped, or does not fit in the free memory
     */
    @SuppressWarnings("ArrayRecordComponent") // The payload is an array so that the receiver can get it without a copy.
    record Received(RecordType type, long id, String subject, int length, byte @Nullable [] payload) {

        /** Returns the size of the buffered payload if this record is a reply, and otherwise 0. */
        int replyBytes() {
            return type == RecordType.REPLY && payload != null ? length : 0;
        }
    }

    private static final List<RecordType> TYPES = List.of(RecordType.values());

    private final Predicate<Received> shouldBuffer;
    private final Consumer<Received> records;
    private final ByteBuffer header =
            ByteBuffer.allocate(RecordType.HEADER_BYTES + 0xff).order(ByteOrder.LITTLE_ENDIAN);
    private @Nullable Received current;
    private int filled;

    /** @param shouldBuffer receives a record without its payload, and decides whether the payload is read or skipped */
    RecordReader(Predicate<Received> shouldBuffer, Consumer<Received> records) {
        this.shouldBuffer = shouldBuffer;
        this.records = records;
    }

    /** Encodes the header and the subject of a record. */
    static ByteBuffer header(RecordType type, long id, byte[] subject, int payloadBytes) {
        return ByteBuffer.allocate(RecordType.HEADER_BYTES + subject.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) type.ordinal())
                .put((byte) subject.length)
                .putInt(payloadBytes)
                .putLong(id)
                .put(subject)
                .flip();
    }

    /**
     * Consumes the next bytes of the stream.
     *
     * @throws MalformedException if a header is invalid
     */
    void read(ByteReader in) {
        while (in.hasRemaining()) {
            if (current == null) {
                readHeader(in);
            }
            Received record = current;
            if (record != null && readPayload(record, in)) {
                current = null;
                records.accept(record);
            }
        }
    }

    private void readHeader(ByteReader in) {
        if (!fillHeader(RecordType.HEADER_BYTES, in)) {
            return;
        }
        int subjectBytes = header.get(1) & 0xff;
        if (!fillHeader(RecordType.HEADER_BYTES + subjectBytes, in)) {
            return;
        }
        header.clear();
        ByteReader fields = ByteReader.of(header);
        int ordinal = fields.getByte();
        fields.check(ordinal < TYPES.size(), "an unknown type of record");
        fields.skip(1);
        int length = fields.getInt(0, Integer.MAX_VALUE);
        long id = fields.getCounter();
        Received bare = new Received(TYPES.get(ordinal), id, fields.getRawText(subjectBytes), length, null);
        current = shouldBuffer.test(bare)
                ? new Received(bare.type(), id, bare.subject(), length, allocate(length))
                : bare;
        filled = 0;
    }

    private boolean fillHeader(int bytes, ByteReader in) {
        int length = Math.max(0, Math.min(bytes - header.position(), in.remaining()));
        in.buffer().get(in.skip(length), header.array(), header.position(), length);
        return header.position(header.position() + length).position() >= bytes;
    }

    private boolean readPayload(Received record, ByteReader in) {
        int length = Math.min(record.length() - filled, in.remaining());
        int at = in.skip(length);
        if (record.payload() != null) {
            in.buffer().get(at, record.payload(), filled, length);
        }
        filled += length;
        return filled == record.length();
    }

    /**
     * Allocates an array, or returns null if the heap has no room, because one large message must not end the member.
     */
    private static byte @Nullable [] allocate(int length) {
        try {
            return new byte[length];
        } catch (OutOfMemoryError e) {
            return null;
        }
    }
}
