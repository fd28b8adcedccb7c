package org.consort.spi.transport;

import org.consort.MemberId;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Verifies, during the transport's handshake, that the other end of a link belongs to the group. The transport carries
 * the tokens and enforces the result, but never sees a key. Thread-safe.
 *
 * <p>An exchange has four tokens. The dialling side sends its {@link Dialled#opening} with its handshake, and receives
 * the other side's {@link Accepted#challenge}. It sends a {@link Dialled#proof}, and receives the response with the
 * other side's {@link Accepted#confirmation}. The dialled side reveals nothing about the group, in particular no
 * member's name, before it has checked the proof. The dialling side ignores a response until it has checked the
 * confirmation.
 *
 * <p>The tokens of a link without protection are empty. If the challenge is empty, the transport does not send it: it
 * checks an empty proof, and responds at once. The dialling side checks the confirmation in either case.
 */
@ProviderType
public interface LinkAuthenticator {

    /** Maximum size of a token, in bytes. A transport allocates no memory for a longer one. */
    int TOKEN_LIMIT = 8 * 1024;

    /** Starts an authentication exchange on the side that opens the connection. */
    Dialled dial();

    /**
     * Starts an exchange on the dialled side.
     *
     * @param opening the dialling side's first token
     * @throws Denied if the token is invalid, or the two sides accept no common security level
     */
    Accepted accept(byte[] opening) throws Denied;

    /** An exchange on the dialling side. Must be used by one thread at a time. */
    @ProviderType
    interface Dialled {

        /** Returns the dialling side's first authentication token, which is sent with the handshake. */
        byte[] opening();

        /**
         * Returns the proof that answers a challenge.
         *
         * @param hello the exact bytes that this side has sent in its handshake: the proof covers them
         * @throws Denied if the challenge is invalid
         */
        byte[] proof(byte[] hello, byte[] challenge) throws Denied;

        /**
         * Authenticates the member that has responded.
         *
         * @param who the member that has responded
         * @param answer the exact bytes of its response
         * @throws Denied if it does not belong to the group, or is not the member that it claims to be
         */
        void checkConfirmation(MemberId who, byte[] answer, byte[] confirmation) throws Denied;

        /**
         * Reports that the link to the peer is up. Called on the channel's thread, right before
         * {@link ChannelHandler#linkUp}.
         */
        void established(MemberId peer);
    }

    /** An exchange on the dialled side. Must be used by one thread at a time. */
    @ProviderType
    interface Accepted {

        /** The challenge for the dialling side; empty if the link needs no proof. */
        byte[] challenge();

        /**
         * Authenticates the member that has dialled.
         *
         * @param from the identity that the dialling side claims
         * @param hello the exact bytes of its handshake
         * @throws Denied if it does not belong to the group, or is not the member that it claims to be
         */
        void checkProof(MemberId from, byte[] hello, byte[] proof) throws Denied;

        /**
         * The token that is sent with the response.
         *
         * @param answer the exact bytes of this side's response
         */
        byte[] confirmation(byte[] answer);

        /**
         * Reports that the link from the peer is up. Called on the channel's thread, right before
         * {@link ChannelHandler#inboundUp}.
         */
        void established(MemberId peer);
    }

    /** Thrown when authentication fails, because the other end of the link does not belong to the group. */
    final class Denied extends Exception {
        private static final long serialVersionUID = 1;

        /**
         * Creates an exception with a reason.
         *
         * @param why a message for operators; it is logged at this node, and never sent to the other side
         */
        public Denied(String why) {
            super(why, null, false, false);
        }
    }
}
