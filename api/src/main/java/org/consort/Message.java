package org.consort;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A message that is delivered to listeners.
 *
 * @param sender the member that submitted it
 * @param level its delivery guarantee
 * @param receipt its position in the log; for the levels outside the log, the position of the entry before it
 * @param payload its bytes: read-only, and valid for as long as the listener needs them
 * @param id the id with which it was submitted for deduplication; empty if it has none
 */
public record Message(MemberId sender, Delivery level, Receipt receipt, ByteBuffer payload, Optional<String> id) {

    /** Creates a message without an id. */
    public Message(MemberId sender, Delivery level, Receipt receipt, ByteBuffer payload) {
        this(sender, level, receipt, payload, Optional.empty());
    }

    /**
     * Checks an id for messages, and returns it.
     *
     * @throws IllegalArgumentException if it does not have 1 to 64 characters of {@code [A-Za-z0-9._-]}
     */
    public static String checkId(String id) {
        return Names.check("message id", id);
    }

    /** The bytes. Each call returns a buffer with its own position, so listeners do not affect each other. */
    @Override
    public ByteBuffer payload() {
        return payload.asReadOnlyBuffer();
    }
}
