package org.consort.host.base.security;

import java.util.Arrays;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/** The security state of one link that is up. Used only on the channel's thread, except for {@link #protection}. */
final class SecureLink {

    final Protection protection;

    /** The cipher for the link's frames, or null at level {@code none}. */
    final @Nullable FrameCipher cipher;

    /** The sealed frame that is waiting because the outgoing link had no room for it, or null if there is none. */
    @Nullable
    Slab waiting;

    int waitingLength;

    private final MemberId peer;
    private @Nullable LinkPolicy checkedPolicy;
    private boolean isRevoked;

    /** Creates the state of a link, and overwrites the given key array with zeros. */
    SecureLink(MemberId peer, Protection protection, byte[] key) {
        this.peer = peer;
        this.protection = protection;
        this.cipher = protection.level() == SecurityLevel.NONE ? null : new FrameCipher(key, protection.level());
        Arrays.fill(key, (byte) 0);
    }

    /** Returns the state of an unprotected link, for a transport that has not run the handshake. */
    static SecureLink unprotected(MemberId peer) {
        return new SecureLink(peer, Protection.NONE, new byte[0]);
    }

    /**
     * Returns true if the policy permits this link to carry a frame. A refusal is permanent, because a link must not
     * skip frames.
     */
    // Policies are compared by identity, because this method runs for each frame.
    @SuppressWarnings("ReferenceEquality")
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
