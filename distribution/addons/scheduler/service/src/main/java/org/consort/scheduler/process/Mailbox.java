package org.consort.scheduler.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A directory in which a command leaves requests for the node. A request is the file {@code NAME.request}. Its reply is
 * the file {@code NAME.output}, and then a line with an exit code in the named pipe {@code NAME.exit}.
 *
 * <p>The command can put any kind of file there, and the node has access to files that the command must not see.
 * Therefore the directory is opened before the command starts, each file is opened relative to it, and no link is
 * followed. Not thread-safe.
 */
public final class Mailbox implements AutoCloseable {

    private static final String REQUEST = ".request";

    /**
     * The options for opening a file that the command has created. It is opened for both reading and writing, because
     * that never blocks, even on a named pipe.
     */
    private static final Set<OpenOption> EXISTING =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);

    private static final Set<OpenOption> NEW = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

    private final SecureDirectoryStream<Path> directory;

    /** Creates the mailbox's directory and opens it. */
    @SuppressWarnings("StreamResourceLeak") // The directory stream is closed by close().
    public Mailbox(Path path) throws IOException {
        directory = (SecureDirectoryStream<Path>) Files.newDirectoryStream(Files.createDirectory(path));
    }

    /** Removes the new requests and returns them by name, each truncated to at most {@code mostBytes}. */
    public Map<String, byte[]> take(int mostBytes) throws IOException {
        Map<String, byte[]> requests = new HashMap<>();
        try (DirectoryStream<Path> files = directory.newDirectoryStream(Path.of("."))) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (name.matches("\\w+\\.request")) {
                    try (SeekableByteChannel in = directory.newByteChannel(file.getFileName(), EXISTING)) {
                        // A named pipe has the size 0, so limiting the read to the size ensures that it does not block.
                        requests.put(
                                name.replace(REQUEST, ""),
                                Channels.newInputStream(in).readNBytes((int) Math.min(mostBytes, in.size())));
                    }
                    directory.deleteFile(file.getFileName());
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return requests;
    }

    /**
     * Writes the reply to a request. If the command has filled the pipe, this method blocks until its thread is
     * interrupted.
     */
    public void answer(String name, int code, ByteBuffer output) throws IOException {
        try (SeekableByteChannel exit = directory.newByteChannel(Path.of(name + ".exit"), EXISTING);
                SeekableByteChannel file = directory.newByteChannel(Path.of(name + ".output"), NEW)) {
            while (output.hasRemaining()) {
                file.write(output);
            }
            exit.write(StandardCharsets.US_ASCII.encode(code + "\n"));
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
