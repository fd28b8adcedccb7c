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
 * Signs and verifies the crash reports of nodes that use TLS. A report is signed with the certificate of the crashed
 * member, because the process that delivers the report has no certificate, and so can't use TLS. The body of the
 * message is {@code type 1 | length of the report 2 | report | certificates and signature}.
 */
final class SignedCrashReport {

    /**
     * The maximum size of the body. It has room for any certificate chain that the JVM accepts in a TLS handshake,
     * which is at most 32 KiB.
     */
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
     * Decodes the body of a signed crash report, and verifies its signature.
     *
     * @throws Denied unless the report was signed by the member that it names, with a certificate that is trusted now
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

    /**
     * Returns the bytes to sign. They begin with a fixed prefix that states their purpose, because the same key also
     * signs other messages.
     */
    private static byte[] signedText(byte[] report) {
        return ByteBuffer.allocate(SIGNED_FOR.length + report.length)
                .put(SIGNED_FOR)
                .put(report)
                .array();
    }
}
