package org.consort.host.base.wire;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.ByteReader;
import org.consort.spi.model.StateMachine;

/**
 * What a snapshot records about the first message with an ID.
 *
 * @param checksum see {@link Entries#checksum}; 0 if the message was delivered below the level
 *     {@link ModuleVersion#ID_CHECKSUMS}
 */
public record Original(long epoch, long index, long checksum) {

    public static Original read(ByteReader in, boolean hasChecksum) {
        return new Original(in.getLong(), in.getLong(), hasChecksum ? in.getLong() : 0);
    }

    /** Returns the outcome of a later message that has the same ID, and the given checksum. */
    public Outcome<ByteBuffer> outcomeOfRepetition(long otherChecksum) {
        return checksum == 0 || checksum == otherChecksum
                ? new Outcome.Done<>(new Receipt(epoch, index), StateMachine.NOTHING)
                : new Outcome.NotExecuted<>(
                        Outcome.Reason.REFUSED,
                        "the ID belongs to a different message, at index " + index
                                + ": repeat a message exactly as it was, and use a new ID for a new message");
    }
}
