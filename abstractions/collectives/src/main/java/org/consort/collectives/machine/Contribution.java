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

    /** A member's data of up to this size is always sent inside the log entry. */
    static final int SMALL_BYTES = 4096;

    /** The version level from which a log entry may hold more than {@link #SMALL_BYTES} of a member's data. */
    static final int MEDIUM_LEVEL = 1;

    /** The limit for a member's data in the log, from {@link #MEDIUM_LEVEL} on. */
    static final int MEDIUM_BYTES = 64 << 10;

    /** Every member of the group receives all data in the log, so beyond this total a transfer is faster. */
    private static final int MEDIUM_TOTAL_BYTES = 128 << 10;

    /** Returns how many bytes each member of a communicator of this size sends inside the log entry. */
    static int inlineLimitBytes(int level, int size) {
        int share = Math.min(MEDIUM_BYTES, MEDIUM_TOTAL_BYTES / size);
        return level < MEDIUM_LEVEL ? SMALL_BYTES : Math.max(SMALL_BYTES, share);
    }

    static Contribution of(Operation operation, Elements data, int inlineLimitBytes) {
        return new Contribution(
                operation, data.length(), data.length() <= inlineLimitBytes ? data.encode() : new byte[0]);
    }

    /** @param isMedium what {@link #isMedium} returned at the writer */
    static Contribution read(ByteReader in, boolean isMedium) {
        Operation operation = Operation.read(in);
        int length = in.getInt(0, isMedium ? MEDIUM_BYTES : Communicator.DATA_LIMIT_BYTES);
        in.check(length % operation.type().bytes == 0, "a part of an element");
        return new Contribution(operation, length, in.getRaw(isMedium || length <= SMALL_BYTES ? length : 0));
    }

    void write(ByteWriter out) {
        operation.write(out);
        out.putInt(length).putRaw(inline);
    }

    boolean isInline() {
        return inline.length == length;
    }

    /** Returns true if the log holds more data than level 0 allows. */
    boolean isMedium() {
        return inline.length > SMALL_BYTES;
    }

    Command.Type commandType() {
        return isMedium() ? Command.Type.MEDIUM_CALL : Command.Type.CALL;
    }

    boolean agreesWith(Contribution other) {
        return operation.equals(other.operation) && (!operation.reduces() || length == other.length);
    }

    @Override
    public String toString() {
        return operation + " (" + length / operation.type().bytes + " elements)";
    }
}
