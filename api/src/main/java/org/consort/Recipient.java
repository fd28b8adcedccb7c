package org.consort;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One member as the destination of direct messages. {@link Messenger} describes order, limits and threads.
 *
 * <p>The futures fail with:
 *
 * <ul>
 *   <li>{@link NotExecutedException} if no receiver has seen the message. The reason is {@code NO_SUCH_TARGET} if the
 *       member has no receiver, is not in the view, or left it before the message was sent. It is {@code NOT_A_MEMBER}
 *       if this node is not in the group, and {@code BUSY} or {@code TOO_LARGE} at a limit.
 *   <li>{@link RejectedException} if the receiver has {@linkplain DirectMessage#reject rejected} it.
 *   <li>{@link OutcomeUnknownException} if the receiver threw an exception, the timeout has passed, or one of the two
 *       members has left the view since the message was sent.
 * </ul>
 *
 * <p>Cancelling a future does not withdraw the message.
 */
@ProviderType
public interface Recipient {

    /**
     * Sends a message that needs no reply.
     *
     * @return completes when the member's receiver has returned. The outcome is unknown if the member is unreachable
     *     for five times {@code suspicion.timeout.ms}. Wait for the future before this node leaves the group, or the
     *     message may be lost
     */
    CompletableFuture<Void> send(ByteBuffer payload);

    /**
     * Sends a request.
     *
     * @return the {@linkplain DirectMessage#reply reply}, in a buffer that belongs to the caller
     * @throws IllegalArgumentException if the timeout is not positive
     */
    CompletableFuture<ByteBuffer> ask(ByteBuffer payload, Duration timeout);
}
