package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * Signs and verifies the content of a crash report, with a proof that its author knows a secret of the group:
 * {@code length of the content 2 | content | proof}. A member signs its report in advance, so there is no challenge,
 * and a report can be replayed. That is harmless, because the report refers to only one incarnation. At level
 * {@code none}, the proof is empty.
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
     * Verifies a signed report, and returns its content.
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
