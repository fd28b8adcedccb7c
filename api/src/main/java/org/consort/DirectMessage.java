package org.consort;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A received message or request that a member has sent through a {@link Messenger}. Any thread may use it, even after
 * the receiver callback has returned.
 */
@ProviderType
public interface DirectMessage {

    /** The error code of the {@link RejectedException} that the sender gets after {@link #reject}. */
    enum Rejection implements ErrorCode {
        /** The receiver has rejected the message. */
        REJECTED_BY_RECEIVER
    }

    /** Returns the member that sent this message. */
    MemberId sender();

    /**
     * Returns the payload. The bytes belong to the receiver, which may keep and modify them. Each call returns a buffer
     * with its own position.
     */
    ByteBuffer payload();

    /** Returns true if the sender waits for a {@link #reply}. */
    boolean isRequest();

    /**
     * Answers the request. Does nothing if this is not a request, or if the sender has left the view. If the reply is
     * larger than {@code message.limit.bytes}, the sender gets an {@link OutcomeUnknownException}.
     *
     * @param payload copied before the call returns; its position is not changed
     * @throws IllegalStateException if the request was answered already
     */
    void reply(ByteBuffer payload);

    /**
     * Reports to the sender that the message has had no effect. A message that is not a request can only be rejected
     * from within the receiver callback, before the callback returns.
     *
     * @param why the detail of the sender's {@link RejectedException}; only the first 1,000 characters are sent
     * @throws IllegalStateException if the message was answered already
     */
    void reject(String why);
}
