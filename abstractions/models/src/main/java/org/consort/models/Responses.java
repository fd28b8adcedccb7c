package org.consort.models;

import java.nio.ByteBuffer;
import org.consort.spi.ByteWriter;

/**
 * The responses of state machines to submitters that all models have. The first byte is the kind of response. An empty response means success. A model
 * may add kinds from {@link #FIRST_OWN_KIND} on.
 */
public final class Responses {

    /** The request was refused. The error code and a text follow. */
    public static final int REFUSED = 0;

    /** The lowest kind that a model may define. */
    public static final int FIRST_OWN_KIND = 3;

    private static final int NUMBER = 1;
    private static final ByteBuffer WAITING = ByteBuffer.wrap(new byte[] {2}).asReadOnlyBuffer();

    /** Thousands of locks may block a request; naming the first ones is enough. */
    private static final int DETAIL_CHARS = 1000;

    private Responses() {}

    /** The request was refused and has changed nothing. A long detail is cut off. */
    public static ByteBuffer refused(Enum<?> reason, String detail) {
        String text = detail.length() > DETAIL_CHARS ? detail.substring(0, DETAIL_CHARS) + " ..." : detail;
        return new ByteWriter(2 + Integer.BYTES + text.length())
                .putByte(REFUSED)
                .putByte(reason.ordinal())
                .putText(text)
                .buffer();
    }

    /** The request succeeded with a number of 8 bytes. */
    public static ByteBuffer number(long value) {
        return new ByteWriter(1 + Long.BYTES).putByte(NUMBER).putLong(value).buffer();
    }

    /** The request has to wait for later entries. */
    public static ByteBuffer waiting() {
        return WAITING.duplicate();
    }

    /** Whether a response is {@link #waiting}. */
    public static boolean isWaiting(ByteBuffer response) {
        return response.equals(WAITING);
    }
}
