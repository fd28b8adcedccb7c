package org.consort.links.handshake;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.CrashReport;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * Encodes and decodes a {@link CrashReport}. A process that is not a node sends the report in place of a handshake
 * request.
 */
public final class CrashReportCodec {

    /** The maximum size of a crash report's body, in bytes. */
    public static final int BODY_LIMIT_BYTES =
            HandshakeFraming.REQUEST_LIMIT_BYTES + Channel.REPORT_LIMIT_BYTES + LinkAuthenticator.TOKEN_LIMIT;

    private CrashReportCodec() {}

    /** Returns the encoded body of the message. */
    public static byte[] encode(CrashReport report) {
        ByteWriter body = new ByteWriter().putByte(MessageType.CRASH_REPORT);
        HandshakeFields.putText(body, report.group());
        HandshakeFields.putMember(body, Optional.of(report.member()));
        return body.putRaw(report.content()).toBytes();
    }

    /**
     * Decodes a body.
     *
     * @throws MalformedException if it is invalid
     */
    public static CrashReport decode(ByteReader body) {
        body.check(body.getByte() == MessageType.CRASH_REPORT, "a crash report of unknown type");
        String group = HandshakeFields.text(body);
        MemberId member = HandshakeFields.member(body)
                .orElseThrow(() -> new MalformedException("a crash report that names no member"));
        return new CrashReport(group, member, HandshakeFields.rest(body));
    }
}
