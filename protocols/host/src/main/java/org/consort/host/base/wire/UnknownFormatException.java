package org.consort.host.base.wire;

import java.io.IOException;

/**
 * Thrown if stored data has a format that this version of Consort can't read. Such data must not be repaired or
 * replaced.
 */
public final class UnknownFormatException extends IOException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message names both formats and advises the operator what to do.
     *
     * @param what the file, or the part of a file, that has the unknown format
     */
    public UnknownFormatException(String what, String found, String supported) {
        super(what + " has format '" + found + "', but this version of Consort reads '" + supported
                + "': use the version that wrote it. If no version did, its header is damaged");
    }

    /** Creates an exception with a message that advises the operator what to do. */
    public UnknownFormatException(String message) {
        super(message);
    }
}
