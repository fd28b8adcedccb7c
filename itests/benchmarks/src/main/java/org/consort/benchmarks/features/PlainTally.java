package org.consort.benchmarks.features;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.service.Replicated;

/** A counter whose state is padded to a given size. */
final class PlainTally implements Tally, Replicated {

    // Atomic, because an endpoint executes calls concurrently.
    private final AtomicLong count = new AtomicLong();
    private byte[] padding;

    PlainTally(int paddingBytes) {
        padding = Data.bytes(paddingBytes);
    }

    @Override
    public long add(byte[] argument) {
        return count.incrementAndGet();
    }

    @Override
    public long addAll(List<Item> items) {
        return count.addAndGet(items.size());
    }

    @Override
    public long count() {
        return count.get();
    }

    @Override
    public void save(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(count.get());
        out.write(padding);
    }

    @Override
    public void load(InputStream in) throws IOException {
        count.set(new DataInputStream(in).readLong());
        padding = in.readAllBytes();
    }
}
