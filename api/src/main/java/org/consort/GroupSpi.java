package org.consort;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives modules that build on a group access to the host's information about the group's members and secrets.
 * Applications do not need this interface. Get an instance with {@link Group#spi}. All methods may be called from any
 * thread, and none blocks.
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
}
