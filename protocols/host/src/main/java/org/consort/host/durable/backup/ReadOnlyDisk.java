package org.consort.host.durable.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.consort.host.base.runtime.Disk;

/**
 * A {@code Disk} that only reads a directory, which may be on a file system that no longer accepts writes.
 *
 * @param directory the directory to read
 * @param progress called with the number of bytes of each read
 */
public record ReadOnlyDisk(Path directory, LongConsumer progress) implements Disk {
    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public boolean isMissing(String name) {
        return Files.notExists(directory.resolve(name));
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new FilterInputStream(Files.newInputStream(directory.resolve(name))) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int read = in.read(into, offset, length);
                progress.accept(Math.max(0, read));
                return read;
            }
        };
    }

    @Override
    public Appender create(String name) throws IOException {
        throw new IOException(where() + " is open only for reading");
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw new IOException(
                "the node stopped while it was setting the log in " + where() + " aside: start it once to finish that");
    }

    /**
     * Does nothing. That is safe because code that reads a log deletes only leftover files, which it ignores anyway.
     */
    @Override
    public void delete(String name) {}

    @Override
    public void forceNames() {}

    @Override
    public String where() {
        return directory.toString();
    }

    @Override
    public void close() {}
}
