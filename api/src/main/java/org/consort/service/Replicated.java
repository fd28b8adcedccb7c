package org.consort.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * An object whose state can be saved and loaded. These methods are called on worker threads, never while the object
 * executes a call of the service.
 */
public interface Replicated {

    /** Maximum size of the state, in bytes. */
    int MAX_STATE_BYTES = 32 << 20;

    /**
     * Writes everything that later calls depend on. Also called periodically while the service runs.
     *
     * @throws IOException if the stream accepts no more bytes: the state is too large
     */
    void save(OutputStream out) throws IOException;

    /**
     * Replaces the object's state with this one.
     *
     * @throws IOException if the state can't be read; this object then stops serving
     */
    void load(InputStream in) throws IOException;
}
