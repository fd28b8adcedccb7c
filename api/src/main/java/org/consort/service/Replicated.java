package org.consort.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * An object whose state can be saved and loaded. These methods are never called while the object executes a call of the
 * service. They run on worker threads, except that closing the registration calls {@link #save} on the closing thread.
 */
public interface Replicated {

    /**
     * Writes everything that later calls depend on, and changes nothing. Called for each checkpoint. The objects of
     * other releases load these bytes, so begin with a version number if the format may change.
     *
     * @throws IOException if the state can't be written. As with a state that exceeds the memory budget, the object
     *     keeps serving, and the nodes report a condition until a checkpoint succeeds
     */
    void save(OutputStream out) throws IOException;

    /**
     * Replaces the object's whole state. With {@link Services#replicateWith}, the object is fresh when this is called,
     * and has only what its constructor has added. With {@link Services#replicate}, it may be in any state.
     *
     * @throws IOException if the state can't be read; this object then does not serve, and its node is not ready
     */
    void load(InputStream in) throws IOException;
}
