package org.consort.host.base.security;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * Decides which links a node accepts for a group. The policy depends only on the node's settings and its secrets file,
 * and never on data from a peer or from the log. Immutable.
 *
 * @param transportRefusal why no link is accepted on the transport that this policy is for; empty if links are accepted
 */
record LinkPolicy(String group, SecuritySettings settings, Keyring keyring, Optional<String> transportRefusal) {

    LinkPolicy(String group, SecuritySettings settings, Keyring keyring) {
        this(group, settings, keyring, Optional.empty());
    }

    /** Returns the protection that an outgoing link gets, unless the peer only supports a weaker level. */
    Protection preferred() {
        return settings.level() == SecurityLevel.NONE
                ? Protection.NONE
                : new Protection(settings.level(), Optional.of(keyring.primary()));
    }

    /**
     * Returns the strongest level that both this node and a peer accept.
     *
     * @throws Denied if there is no such level
     */
    SecurityLevel negotiate(SecurityLevel peerMinimum, SecurityLevel peerLevel) throws Denied {
        SecurityLevel level = peerLevel.isWeakerThan(settings.level()) ? peerLevel : settings.level();
        if (level.isWeakerThan(settings.minimum()) || level.isWeakerThan(peerMinimum)) {
            throw new Denied("it has security=" + peerLevel + ", but this node has security=" + settings.level());
        }
        return level;
    }

    /**
     * Returns true if a link with the given protection may carry frames. The link's handshake may have taken place
     * under an earlier policy.
     */
    boolean permits(MemberId peer, Protection protection) {
        return transportRefusal.isEmpty()
                && isListed(peer)
                && !protection.level().isWeakerThan(settings.minimum())
                && protection.secret().stream()
                        .allMatch(secret -> keyring.nameOf(secret).isPresent());
    }

    /**
     * Returns the secret with which a peer has made a proof.
     *
     * @throws Denied if the keyring does not have that secret
     */
    Secret verify(String role, byte[] transcript, byte[] proof) throws Denied {
        return keyring.find(secret -> secret.verifies(group, role, transcript, proof))
                .orElseThrow(() -> new Denied("its first secret is none of this node's secrets " + keyring.names()));
    }

    /**
     * Denies a peer that is not listed in {@code security.members}. Also denies every peer on a refused transport,
     * where a peer could claim any name.
     */
    void requireListed(MemberId peer) throws Denied {
        if (transportRefusal.isPresent()) {
            throw new Denied(transportRefusal.get());
        }
        if (!isListed(peer)) {
            throw new Denied("'" + peer.name() + "' is not among security.members " + settings.members());
        }
    }

    private boolean isListed(MemberId peer) {
        return settings.members().isEmpty() || settings.members().contains(peer.name());
    }
}
