package org.consort.collectives.machine;

import org.consort.collectives.Communicator;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One member's call of an operation, as the log records it.
 *
 * @param length the length of the member's data, in bytes
 * @param inline the member's data if it is small enough to go through the log, otherwise an empty array
 */
@SuppressWarnings("ArrayRecordComponent") // Nothing changes or compares the array.
record Contribution(Operation operation, int length, byte[] inline) {

    /** A member's data of up to this size is sent inside the log entry. */
    static final int INLINE_LIMIT_BYTES = 4096;

    static Contribution of(Operation operation, byte[] data) {
        return new Contribution(operation, data.length, data.length <= INLINE_LIMIT_BYTES ? data : new byte[0]);
    }

    static Contribution read(ByteReader in) {
        Operation operation = Operation.read(in);
        int length = in.getInt(0, Communicator.DATA_LIMIT_BYTES);
        in.check(length % operation.type().bytes == 0, "a part of an element");
        return new Contribution(operation, length, in.getRaw(length <= INLINE_LIMIT_BYTES ? length : 0));
    }

    void write(ByteWriter out) {
        operation.write(out);
        out.putInt(length).putRaw(inline);
    }

    boolean isInline() {
        return length <= INLINE_LIMIT_BYTES;
    }

    boolean agreesWith(Contribution other) {
        return operation.equals(other.operation) && (!operation.reduces() || length == other.length);
    }

    @Override
    public String toString() {
        return operation + " (" + length / operation.type().bytes + " elements)";
    }
}
