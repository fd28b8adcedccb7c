package org.consort.host.base.runtime;

import java.io.IOException;
import java.util.List;

/**
 * Reports the end of this process to members of its groups, however it ends. Something outside of the process does so.
 * Thread-safe.
 */
public interface CrashReporter {

    /** A node uses this until {@link #nodeClosed}. */
    default void nodeOpened() {}

    /** A node no longer uses this. */
    default void nodeClosed() {}

    /** Starts the reporter, so that the first {@link #set} is fast. May block for a moment. */
    default void prepare() {}

    /**
     * Sets what is sent when this process ends, in place of what was set before.
     *
     * @param key names the report; each of this process's members has one
     * @param addresses where it is sent, as {@code HOST:PORT}
     * @param message the bytes to send, see {@link org.consort.spi.transport.Channel#crashReport}
     * @throws IOException if there is nothing outside of this process that could send it; says why
     */
    void set(String key, List<String> addresses, byte[] message) throws IOException;

    /** Nothing is sent for this key any more. */
    void remove(String key);

    /** Sends the report of this key now, as if this process had ended: its member has. */
    void send(String key);
}
