package org.consort.tcp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.links.CrashReport;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.MessageType;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * A crash report as nodes with TLS send and accept it: signed with the certificate of the member that has ended. The
 * process that delivers it has no certificate, so it can't use TLS. The body of the message is {@code type 1 | length
 * of the report 2 | report | certificates and signature}.
 */
final class SignedCrashReport {

    /** The longest body. Has room for every chain of certificates that the JVM accepts in a TLS handshake, 32 KiB. */
    static final int BODY_LIMIT_BYTES = 48 * 1024;

    private static final byte[] SIGNED_FOR = "Consort TCP crash report\0".getBytes(StandardCharsets.US_ASCII);

    private SignedCrashReport() {}

    /**
     * Signs the body of a {@link CrashReport}. The signature covers all of it: group, member, incarnation and content.
     *
     * @return the body of the signed report
     */
    static byte[] sign(CertificateIdentity self, byte[] report) {
        return new ByteWriter()
                .putByte(MessageType.SIGNED_CRASH_REPORT)
                .putShort(report.length)
                .putRaw(report)
                .putRaw(self.sign(signedText(report)))
                .toBytes();
    }

    /**
     * Decodes the body of a message that reports a crash.
     *
     * @throws Denied unless the member that it names has signed it, with a certificate that is trusted now
     */
    static CrashReport verify(CertificateIdentity self, ByteReader body) throws Denied {
        if (body.getByte() != MessageType.SIGNED_CRASH_REPORT) {
            throw new Denied("it is not signed");
        }
        byte[] bytes = body.getRaw(body.getShort());
        CrashReport report = CrashReportCodec.decode(ByteReader.of(bytes));
        self.check(report.member().name(), signedText(bytes), body.getRest(BODY_LIMIT_BYTES));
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
