package org.consort;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What the host knows about a group's members and secrets, for modules that build on a group. Applications do not need
 * it. Get it with {@link Group#spi}. All methods may be called from any thread, and none blocks.
 */
@Provisional
@ProviderType
public interface GroupSpi {

    /**
     * How long ago this incarnation asked for the last {@linkplain Group#readPoint read point} that the group has
     * confirmed; empty if there is none. It was a member then, or later, so this can be the basis of a lease. Unlike
     * the future of a read point, it does not wait for the callback thread.
     */
    Optional<Duration> sinceConfirmed();

    /**
     * Whether this node had evidence that a recent member of this name had crashed, when the member left the view.
     * False if it was only silent, and so may still be running; also if it has left gracefully, or if this node has not
     * seen it go.
     */
    boolean hasCrashed(String formerMember);

    /**
     * Whether this node's setting {@code security.operators} allows the member of this name to change the stack, and to
     * have code run here.
     */
    boolean isOperator(String member);

    /**
     * Signs some content with each secret of this node. A record in the group's state that has any of these signatures
     * was written by a node that knew a secret, even if strangers could write to the state at some time. A signature is
     * valid only in a group of this name, and only while its secret is in the keyring, so a record that must outlast a
     * change of the secret has to get the new signatures in time. Does not block.
     *
     * @param content should begin with its purpose, so that a signature can't be used for another purpose
     * @return one HMAC-SHA256 in hexadecimal for each secret, in the order of the keyring; empty without secrets
     */
    List<String> sign(byte[] content);
}
