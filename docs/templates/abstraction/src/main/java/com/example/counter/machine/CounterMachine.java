package com.example.counter.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;

/** The state machine at one member: the same entries in the same order give the same number everywhere. */
final class CounterMachine implements StateMachine {

    /** Written on the group's thread only; read by any thread. */
    private volatile long number;

    long number() {
        return number;
    }

    /**
     * Adds the entry's amount to the number. Entries from other members are not trusted, so every member ignores an entry that has the wrong length.
     */
    @Override
    public ByteBuffer apply(Entry entry) {
        if (entry.length() != Long.BYTES) {
            return NOTHING;
        }
        long next = number + entry.payload().getLong();
        number = next;
        return entry.isLocal() ? ByteBuffer.allocate(Long.BYTES).putLong(0, next) : NOTHING;
    }

    @Override
    public void viewChanged(View view) {}

    /** Captures the current number, because more entries may be applied before the snapshot is written. */
    @Override
    public Snapshot snapshot() {
        long now = number;
        return out -> new DataOutputStream(out).writeLong(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        number = new DataInputStream(in).readLong();
    }
}
