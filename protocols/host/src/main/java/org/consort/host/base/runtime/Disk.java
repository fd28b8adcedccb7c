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

    /** A file that is written. */
    interface Appender extends AutoCloseable {

        /** Appends the remaining bytes. After an exception, an unknown part of them was written. */
        void write(ByteBuffer bytes) throws IOException;

        /** Makes all written bytes stable. After an exception, it is unknown which of them are. */
        void force() throws IOException;

        /**
         * Checks that the file is still there.
         *
         * @throws FileLostException if it is not
         */
        void check() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** The sorted names of all files; empty if the directory does not exist yet. */
    List<String> names() throws IOException;

    /**
     * Whether a file certainly does not exist. Unlike {@link #names}, this works in a process that has no file
     * descriptors left.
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

    /** Makes the creation, renaming and deletion of files stable. */
    void forceNames() throws IOException;

    /** The location, for messages to the operator. */
    String where();

    /**
     * Releases the files to their next user. From then on, no thread can change them through this disk or its
     * appenders.
     */
    @Override
    void close();
}
