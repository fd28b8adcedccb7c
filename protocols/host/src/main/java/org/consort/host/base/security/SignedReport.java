package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * The content of a crash report with a proof that its author knows a secret of the group: {@code length of the content
 * 2 | content | proof}. A member signs its report while it runs, so there is no challenge, and a report can be
 * repeated. That does no harm, since it names one incarnation. At level {@code none}, the proof is empty.
 */
final class SignedReport {

    private static final String ROLE = "report ";

    private SignedReport() {}

    /** Adds the proof to the content of this member's report. */
    static byte[] sign(LinkPolicy policy, MemberId self, byte[] content) {
        byte[] proof = policy.preferred()
                .secret()
                .map(secret -> secret.prove(policy.group(), ROLE, transcript(self, content)))
                .orElse(new byte[0]);
        return ByteBuffer.allocate(Short.BYTES + content.length + proof.length)
                .putShort((short) content.length)
                .put(content)
                .put(proof)
                .array();
    }

    /**
     * Returns the content of a report.
     *
     * @throws Denied if this node requires a proof, and the proof is not valid
     */
    static byte[] verify(LinkPolicy policy, MemberId member, byte[] signed) throws Denied {
        ByteBuffer in = ByteBuffer.wrap(signed);
        int length = in.remaining() < Short.BYTES ? Integer.MAX_VALUE : in.getShort() & 0xffff;
        if (length > in.remaining()) {
            throw new Denied("it is truncated");
        }
        byte[] content = new byte[length];
        in.get(content);
        byte[] proof = new byte[in.remaining()];
        in.get(proof);
        if (policy.settings().minimum() != SecurityLevel.NONE) {
            policy.verify(ROLE, transcript(member, content), proof);
        }
        policy.requireListed(member);
        return content;
    }

    private static byte[] transcript(MemberId member, byte[] content) {
        byte[] incarnation =
                ByteBuffer.allocate(Long.BYTES).putLong(member.incarnation()).array();
        return KeyExchange.digest(member.name().getBytes(StandardCharsets.UTF_8), incarnation, content);
    }
}
