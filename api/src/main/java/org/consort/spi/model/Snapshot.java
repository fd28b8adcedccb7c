package org.consort.spi.model;

import java.io.IOException;
import java.io.OutputStream;

/** The state of a model at one index. It does not change when later entries are applied. */
public interface Snapshot extends AutoCloseable {

    /**
     * Writes the state. Called once, on a thread other than the group's. It may block on the stream. Other snapshots
     * may be written at the same time.
     */
    void writeTo(OutputStream out) throws IOException;

    /** Frees the snapshot. Called once, on any thread. */
    @Override
    default void close() {}
}
