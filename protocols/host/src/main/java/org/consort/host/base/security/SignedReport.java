package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.MemberId;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * The content of a crash report with a proof that the member itself has written it: {@code length of the content 2 |
 * content | proof}. A member signs its report while it runs, so there is no challenge, and a report can be repeated.
 * That does no harm, since it names one incarnation.
 */
final class SignedReport {

    private static final String ROLE = "report ";

    private SignedReport() {}

    /** Adds the proof to the content of this member's report. */
    static byte[] sign(Credentials credentials, MemberId self, byte[] content) {
        byte[] proof = credentials.prove(ROLE, transcript(self, content));
        return ByteBuffer.allocate(Short.BYTES + content.length + proof.length)
                .putShort((short) content.length)
                .put(content)
                .put(proof)
                .array();
    }

    /**
     * Returns the content of a report.
     *
     * @throws Denied if this member has not signed it
     */
    static byte[] verify(Credentials credentials, MemberId member, byte[] signed) throws Denied {
        ByteBuffer in = ByteBuffer.wrap(signed);
        int length = in.remaining() < Short.BYTES ? Integer.MAX_VALUE : in.getShort() & 0xffff;
        if (length > in.remaining()) {
            throw new Denied("it is truncated");
        }
        byte[] content = new byte[length];
        in.get(content);
        byte[] proof = new byte[in.remaining()];
        in.get(proof);
        credentials.check(member.name(), ROLE, transcript(member, content), proof);
        return content;
    }

    private static byte[] transcript(MemberId member, byte[] content) {
        byte[] incarnation =
                ByteBuffer.allocate(Long.BYTES).putLong(member.incarnation()).array();
        return KeyExchange.digest(member.name().getBytes(StandardCharsets.UTF_8), incarnation, content);
    }
}
