package org.consort.links.handshake;

/**
 * The types of handshake messages. The type is the first byte of a message's body. In a message from the dialled node,
 * all other values are the refusal codes of {@link HandshakeResponse}.
 */
public final class MessageType {

    /** A request to open a link. */
    public static final int LINK = 1;
    /** A request that only asks which member listens at the address, without opening a link. */
    public static final int GREET = 2;
    /** The answer to an authentication challenge. */
    public static final int PROOF = 3;
    /** A crash report. */
    public static final int CRASH_REPORT = 4;
    /** A crash report that is signed with a certificate. Only a transport with certificates accepts it. */
    public static final int SIGNED_CRASH_REPORT = 5;
    /** See {@link HandshakePadding}. */
    public static final int PADDING = 6;

    /** From the dialled node: the request or the crash report is accepted. */
    public static final int ACCEPTED = 0;
    /** From the dialled node: the dialling node must authenticate itself first. */
    public static final int CHALLENGE = 0xff;

    /** A placeholder that is never sent. It means that the body is empty, or that none of the body has arrived yet. */
    static final int NONE = -1;

    private MessageType() {}
}
