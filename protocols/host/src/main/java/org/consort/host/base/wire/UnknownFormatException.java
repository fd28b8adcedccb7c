package org.consort.host.base.wire;

import java.io.IOException;

/** Stored data has a format that this version of Consort does not read. It must not be repaired or replaced. */
public final class UnknownFormatException extends IOException {

    private static final long serialVersionUID = 1L;

    /**
     * Names both formats, and says what to do.
     *
     * @param what the file, or the part of one
     */
    public UnknownFormatException(String what, String found, String supported) {
        super(what + " has format '" + found + "', but this version of Consort reads '" + supported
                + "': use the version that wrote it. If no version did, its header is damaged");
    }
}
