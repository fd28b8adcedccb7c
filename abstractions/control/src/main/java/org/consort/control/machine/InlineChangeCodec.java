package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ByteWriter;

/** Encodes inline changes. They are the fast path, so their entries contain only the type and the argument. */
final class InlineChangeCodec {

    /** The kinds of responses. The first byte of a response holds its kind. */
    static final int SUCCEEDED = Responses.FIRST_OWN_KIND;

    private static final int FAILED = SUCCEEDED + 1;

    private InlineChangeCodec() {}

    /** The outcome of an inline change at this member: a result, or the reason why there is none. */
    record Done(boolean succeeded, ByteBuffer value) {

        ByteBuffer encode() {
            return new ByteWriter(value.remaining() + 1)
                    .putByte(succeeded ? SUCCEEDED : FAILED)
                    .putRaw(value)
                    .buffer();
        }
    }

    static ByteBuffer encode(String type, ByteBuffer argument) {
        ByteWriter out = new ByteWriter(argument.remaining() + type.length() + 2).putByte(ControlStateMachine.INLINE);
        return Names.write(out, type).putRaw(argument).buffer();
    }

    static String reason(ByteBuffer value) {
        return StandardCharsets.UTF_8.decode(value).toString();
    }

    static ByteBuffer text(String reason) {
        return ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8));
    }
}
