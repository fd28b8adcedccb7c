package org.consort;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A message that is delivered to listeners. */
public final class Message {

    private final MemberId sender;
    private final Delivery level;
    private final Receipt receipt;
    private final ByteBuffer payload;
    private final Optional<String> id;

    /** Creates an instance with these values. */
    @Provisional
    public Message(MemberId sender, Delivery level, Receipt receipt, ByteBuffer payload, Optional<String> id) {
        this.sender = sender;
        this.level = level;
        this.receipt = receipt;
        this.payload = payload;
        this.id = id;
    }

    /** Creates a message without an id. */
    public Message(MemberId sender, Delivery level, Receipt receipt, ByteBuffer payload) {
        this(sender, level, receipt, payload, Optional.empty());
    }

    /** The member that submitted the message. */
    public MemberId sender() {
        return sender;
    }

    /** The message's delivery guarantee. */
    public Delivery level() {
        return level;
    }

    /**
     * Returns the message's position in the log. For the delivery levels that bypass the log, returns the position of
     * the preceding entry.
     */
    public Receipt receipt() {
        return receipt;
    }

    /**
     * Returns the payload, which is read-only and remains valid for as long as the listener needs it. Each call returns
     * a buffer with its own position, so listeners do not affect each other.
     */
    public ByteBuffer payload() {
        return payload.asReadOnlyBuffer();
    }

    /** The id with which the message was submitted for deduplication; empty if it has none. */
    public Optional<String> id() {
        return id;
    }

    /**
     * Checks an id for messages, and returns it.
     *
     * @throws IllegalArgumentException if it does not have 1 to 64 characters of {@code [A-Za-z0-9._-]}
     */
    public static String checkId(String id) {
        return Names.check("message id", id);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Message that
                && sender.equals(that.sender)
                && level == that.level
                && receipt.equals(that.receipt)
                && payload.equals(that.payload)
                && id.equals(that.id);
    }

    @Override
    public int hashCode() {
        return Objects.hash(sender, level, receipt, payload, id);
    }

    @Override
    public String toString() {
        return "Message[sender=%s, level=%s, receipt=%s, payload=%s, id=%s]"
                .formatted(sender, level, receipt, payload, id);
    }
}
