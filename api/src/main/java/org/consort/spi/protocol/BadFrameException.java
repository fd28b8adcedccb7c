package org.consort.spi.protocol;

/** A frame is invalid. The host counts and reports it, and ignores the frame. */
public final class BadFrameException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception that says what is wrong with the frame. */
    public BadFrameException(String why) {
        super(why, null, false, false);
    }
}
