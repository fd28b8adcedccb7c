package org.consort.links;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The message that {@link Channel#crashReport} returns. It is framed as a handshake request, and has a purpose of its
 * own.
 *
 * @param group the group's name, as its channel was opened with
 * @param member the member that has ended
 * @param content what the handler of another member receives
 */
public record CrashReport(String group, MemberId member, byte[] content) {

    private static final byte PURPOSE = 4;
    private static final int FIELDS_LIMIT_BYTES = 1024;
    /** Maximum size of the body of a report. */
    public static final int BODY_LIMIT_BYTES =
            FIELDS_LIMIT_BYTES + Channel.REPORT_LIMIT_BYTES + LinkAuthenticator.TOKEN_LIMIT;

    /** True if the body of a first message that begins with this byte is a report. */
    public static boolean isPurpose(byte first) {
        return first == PURPOSE;
    }

    /** The body of the message, from the start of the buffer to its position. */
    ByteBuffer body() {
        ByteBuffer body = ByteBuffer.allocate(FIELDS_LIMIT_BYTES + content.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(PURPOSE);
        HandshakeFields.putText(body, group);
        HandshakeFields.putMember(body, Optional.of(member));
        return body.put(content);
    }

    /** Decodes a body. */
    public static CrashReport decode(ByteBuffer body) throws BadInputException {
        ByteBuffer in = body.slice().order(ByteOrder.LITTLE_ENDIAN);
        byte purpose = HandshakeFields.octet(in);
        if (purpose != PURPOSE) {
            throw new BadInputException("a crash report of unknown purpose " + purpose);
        }
        String group = HandshakeFields.text(in);
        MemberId member =
                HandshakeFields.member(in).orElseThrow(() -> new BadInputException("a crash report about nobody"));
        byte[] content = new byte[in.remaining()];
        in.get(content);
        return new CrashReport(group, member, content);
    }
}
