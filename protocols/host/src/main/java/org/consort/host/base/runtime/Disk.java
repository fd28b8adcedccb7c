package org.consort.host.base.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Storage for the files of one group at one node. Files are only appended to, read, renamed and deleted. Each is used
 * by one thread at a time.
 */
public interface Disk extends AutoCloseable {

    /** A file that is open for appending. */
    interface Appender extends AutoCloseable {

        /**
         * Appends the remaining bytes of the buffer. After an exception, it is unknown how many of them were written.
         */
        void write(ByteBuffer bytes) throws IOException;

        /**
         * Forces all written bytes to stable storage (fsync). After an exception, it is unknown which of them are
         * durable.
         */
        void force() throws IOException;

        /**
         * Checks that the file still exists.
         *
         * @throws FileLostException if the file no longer exists
         */
        void check() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Returns the sorted names of all files, or an empty list if the directory does not exist yet. */
    List<String> names() throws IOException;

    /**
     * Returns true if the file certainly does not exist. Unlike {@link #names}, this works in a process that has no
     * file descriptors left.
     */
    boolean isMissing(String name);

    /** Creates a file, which must not exist. */
    Appender create(String name) throws IOException;

    /** Reads a file from its beginning. */
    InputStream open(String name) throws IOException;

    /** Renames a file atomically. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Makes all earlier creations, renames and deletions of files durable, by an fsync of the directory. */
    void forceNames() throws IOException;

    /** Returns the location of the files, for messages to the operator. */
    String where();

    /**
     * Releases the files to their next user. From then on, no thread can change them through this disk or its
     * appenders.
     */
    @Override
    void close();
}
