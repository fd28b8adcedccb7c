package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.links.BadInputException;
import org.consort.links.CrashReport;
import org.consort.spi.transport.CertificateIdentity;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * A crash report as nodes with TLS send and accept it: signed with the certificate of the member that has ended. The
 * process that delivers it has no certificate, so it can't use TLS. The body of the message is
 * {@code purpose 1 | length of the report 2 | report | certificates and signature}.
 */
final class SignedCrashReport {

    /** The longest body. Has room for every chain of certificates that the JVM accepts in a TLS handshake, 32 KiB. */
    static final int BODY_LIMIT_BYTES = 48 * 1024;

    private static final byte PURPOSE = 5;
    private static final byte[] SIGNED_FOR = "Consort TCP crash report\0".getBytes(StandardCharsets.US_ASCII);

    private SignedCrashReport() {}

    /** True if the body of a first message that begins with this byte is a signed report. */
    static boolean isPurpose(byte first) {
        return first == PURPOSE;
    }

    /**
     * Signs the body of a {@link CrashReport}. The signature covers all of it: group, member, incarnation and content.
     *
     * @return the body of the signed report
     */
    static ByteBuf sign(CertificateIdentity self, ByteBuf report) {
        byte[] bytes = ByteBufUtil.getBytes(report);
        byte[] signature = self.sign(signedText(bytes));
        return Unpooled.buffer(1 + Short.BYTES + bytes.length + signature.length)
                .writeByte(PURPOSE)
                .writeShortLE(bytes.length)
                .writeBytes(bytes)
                .writeBytes(signature);
    }

    /**
     * Decodes the body of a message that reports a crash.
     *
     * @throws Denied unless the member that it names has signed it, with a certificate that is trusted now
     */
    static CrashReport verify(CertificateIdentity self, ByteBuf body) throws BadInputException, Denied {
        if (!isPurpose(HandshakeFields.octet(body))) {
            throw new Denied("it is not signed");
        }
        byte[] bytes = HandshakeFields.bytes(body);
        CrashReport report = CrashReport.decode(ByteBuffer.wrap(bytes));
        self.check(report.member().name(), signedText(bytes), HandshakeFraming.rest(body));
        return report;
    }

    /** Begins with its purpose, since the same key also signs other texts. */
    private static byte[] signedText(byte[] report) {
        return ByteBuffer.allocate(SIGNED_FOR.length + report.length)
                .put(SIGNED_FOR)
                .put(report)
                .array();
    }
}
