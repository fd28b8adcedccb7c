package org.consort.host.base.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.consort.host.base.runtime.Disk;

/**
 * A wrapper around a disk that measures the duration of each fsync.
 *
 * @param disk the disk to which all calls are delegated
 * @param clock supplies the time in nanoseconds, on any thread
 * @param fsyncs receives the duration of each fsync
 */
public record TimedDisk(Disk disk, LongSupplier clock, LatencyHistogram fsyncs) implements Disk {

    private record TimedAppender(Appender file, LongSupplier clock, LatencyHistogram fsyncs) implements Appender {

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            file.write(bytes);
        }

        @Override
        public void force() throws IOException {
            long began = clock.getAsLong();
            file.force();
            fsyncs.add(clock.getAsLong() - began);
        }

        @Override
        public void check() throws IOException {
            file.check();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public boolean isMissing(String name) {
        return disk.isMissing(name);
    }

    @Override
    public Appender create(String name) throws IOException {
        return new TimedAppender(disk.create(name), clock, fsyncs);
    }

    @Override
    public List<String> names() throws IOException {
        return disk.names();
    }

    @Override
    public InputStream open(String name) throws IOException {
        return disk.open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void forceNames() throws IOException {
        disk.forceNames();
    }

    @Override
    public String where() {
        return disk.where();
    }

    @Override
    public void close() {
        disk.close();
    }
}
