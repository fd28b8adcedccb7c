package org.consort;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives modules that build on a group access to the host's information about the group's members and secrets.
 * Applications do not need this interface. Get an instance with {@link Group#spi}. All methods may be called from any
 * thread, and only {@link #waitForRoom} blocks.
 */
@Provisional
@ProviderType
public interface GroupSpi {

    /**
     * Returns the time since this incarnation requested the most recent {@linkplain Group#readPoint read point} that
     * the group has confirmed, or empty if none has been confirmed. This node was still a member at or after the time
     * of that request, so a lease can be based on the result. Unlike the future of a read point, the result does not
     * depend on the progress of the callback thread.
     */
    Optional<Duration> sinceConfirmed();

    /**
     * Returns true if a member with this name has recently left the view, and this node had evidence at that time that
     * the member had crashed. Returns false if the member was merely silent, and so may still be running, if it left
     * gracefully, or if this node did not observe its departure.
     */
    boolean hasCrashed(String formerMember);

    /**
     * Calls a listener for each member, former member or joiner whose process has ended, as far as this node knows now
     * or learns later. The evidence is that its port refuses connections, and that either its links broke without a
     * goodbye or its crash report has arrived. Silence and rejoins are no evidence, but a firewall that rejects
     * connections can be mistaken for a crash. Other members may lack the evidence.
     *
     * @param listener runs on the group's thread, so it must not block. It may be called repeatedly for one member, and
     *     is dropped when this incarnation ends
     */
    Registration onCrash(Consumer<MemberId> listener);

    /**
     * Returns true if this node's setting {@code security.operators} allows the named member to change the stack and to
     * run code on this node.
     */
    boolean isOperator(String member);

    /**
     * Signs some content with each secret of this node. A record in the group's state that has any of these signatures
     * was written by a node that knew a secret, even if unauthenticated nodes could write to the state at some time. A
     * signature is valid only in a group of this name, and only while its secret is in the keyring, so a record that
     * must outlast a change of the secret has to be signed again before the old secret is removed. Does not block.
     *
     * @param content should begin with its purpose, so that a signature can't be used for another purpose
     * @return one HMAC-SHA256 in hexadecimal for each secret, in the order of the keyring; empty without secrets
     */
    List<String> sign(byte[] content);

    /**
     * Makes a call, and {@linkplain Group waits for room} as the group's own calls do. The host does this for the
     * methods of a model's API; use this method for calls that it does not see. The thread must hold no lock. The
     * {@linkplain Group#nonBlocking non-blocking view} makes the call once.
     *
     * @param call must not block. It is repeated while it returns a future that has already failed with a
     *     {@link NotExecutedException} that has no cause, and the reason {@code BUSY} or {@code NOT_A_MEMBER}. Such a
     *     refusal must have no effect. Callers whose refusals have the same detail are served in order, so the detail
     *     should name the limit, and contain nothing that changes
     */
    <T> CompletableFuture<T> waitForRoom(Supplier<CompletableFuture<T>> call);

    /**
     * Logs and counts a call that was refused after it had returned, when its caller could no longer be slowed down.
     */
    void reportRefusal(NotExecutedException refusal);
}
