package org.consort.host.base.security;

import java.util.Arrays;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/** The security state of one link that is up. Channel's thread, except for {@link #protection}. */
final class SecureLink {

    final Protection protection;

    /** Null at level {@code none}. */
    final @Nullable FrameCipher cipher;

    /** The one sealed frame for which an outgoing link had no room. */
    @Nullable
    Slab waiting;

    int waitingLength;

    private final MemberId peer;
    private @Nullable LinkPolicy checkedPolicy;
    private boolean isRevoked;

    /** Creates a link, and erases the array with its key. */
    SecureLink(MemberId peer, Protection protection, byte[] key) {
        this.peer = peer;
        this.protection = protection;
        this.cipher = protection.level() == SecurityLevel.NONE ? null : new FrameCipher(key, protection.level());
        Arrays.fill(key, (byte) 0);
    }

    /** A link of a transport that has not used the authenticator. */
    static SecureLink unprotected(MemberId peer) {
        return new SecureLink(peer, Protection.NONE, new byte[0]);
    }

    /** Whether the link may carry a frame. A refusal is final, because a link must not skip frames. */
    @SuppressWarnings("ReferenceEquality") // This runs for each frame.
    boolean isPermittedBy(LinkPolicy policy) {
        if (policy != checkedPolicy) {
            checkedPolicy = policy;
            isRevoked |= !policy.permits(peer, protection);
        }
        return !isRevoked;
    }

    void releaseWaiting() {
        Slab last = waiting;
        waiting = null;
        if (last != null) {
            last.release();
        }
    }
}
