package org.consort.host.base.runtime;

import java.io.IOException;
import java.util.List;

/**
 * Sends crash reports to the members of this process's groups when this process ends, however it ends. The reports are
 * registered in advance, and are sent by something outside of this process, normally a small helper process.
 * Thread-safe.
 */
public interface CrashReporter {

    /** Registers a node as a user of this reporter, until {@link #nodeClosed} is called. */
    default void nodeOpened() {}

    /** Unregisters a node that no longer uses this reporter. */
    default void nodeClosed() {}

    /** Starts the reporter, so that the first {@link #set} is fast. May block for a moment. */
    default void prepare() {}

    /**
     * Sets the report that is sent when this process ends, replacing the previous report with the same key.
     *
     * @param key identifies the report; each member in this process has its own key
     * @param addresses where the report is sent, as {@code HOST:PORT}
     * @param message the bytes to send, see {@link org.consort.spi.transport.Channel#crashReport}
     * @throws IOException if nothing outside of this process could send the report; the message has the reason
     */
    void set(String key, List<String> addresses, byte[] message) throws IOException;

    /** Removes the report with the given key, so that it is not sent. */
    void remove(String key);

    /**
     * Sends the report with the given key now, as if this process had ended. Called when the report's member has ended.
     */
    void send(String key);
}
