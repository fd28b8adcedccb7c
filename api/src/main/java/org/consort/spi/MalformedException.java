package org.consort.spi;

/**
 * Thrown when bytes can't be decoded. A peer can send anything, so this is expected, and the exception has no stack
 * trace.
 *
 * <p>If a protocol throws it for a frame, the host counts and reports the frame, and ignores it.
 */
public final class MalformedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message describes what is wrong with the bytes, for example {@code a key of 0 bytes}.
     */
    public MalformedException(String why) {
        super(why, null, false, false);
    }

    /** What is wrong with the bytes; never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
