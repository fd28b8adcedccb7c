package org.consort.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A replicated object that can save its changes incrementally. With hot standby, the other members then get the changes
 * instead of the whole state.
 */
public interface Incremental extends Replicated {

    /**
     * Writes what has changed since the last call of this method, {@link #save}, {@link #load} or {@link #apply}.
     *
     * @throws IOException if the stream accepts no more bytes
     */
    void takeChanges(OutputStream out) throws IOException;

    /**
     * Applies the changes that {@code takeChanges} wrote at another object, which started from the same state as this
     * object.
     *
     * @throws IOException if the changes can't be read; this object then stops serving
     */
    void apply(InputStream changes) throws IOException;
}
