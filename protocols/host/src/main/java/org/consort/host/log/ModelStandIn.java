package org.consort.host.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.host.runtime.InvariantViolation;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;

/**
 * Stands in for a model's machine while its bundle is updated: buffers what the log has for the machine, within a limit, and passes
 * it to the next machine. Group's thread.
 */
public final class ModelStandIn implements StateMachine {

    private static final long LIMIT_BYTES = 1L << 24;
    private static final int EVENT_BYTES = 128;

    /** An event for the machine, from the log or from another member. */
    private interface Event {
        void to(StateMachine machine, ModelVersion version);
    }

    private final Optional<Snapshot> saved;
    private final Runnable overflow;
    private final List<Event> events = new ArrayList<>();
    private long bytes;
    private boolean full;
    private int replayedLevel;

    /**
     * @param saved the state before the first event; empty if the model has not started
     * @param overflow called once, if more arrives than can be buffered: then the next machine can't catch up any more
     */
    public ModelStandIn(Optional<Snapshot> saved, Runnable overflow) {
        this.saved = saved;
        this.overflow = overflow;
    }

    private void keep(long size, Event event) {
        bytes += size + EVENT_BYTES;
        if (bytes <= LIMIT_BYTES) {
            events.add(event);
        } else if (!full) {
            full = true;
            overflow.run();
        }
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        long index = entry.index();
        InvariantViolation.check(!entry.isLocal(), "this member's entry %d of %d arrived late", index, index);
        LogEntry copy = LogEntry.copyOf(entry);
        keep(entry.length(), (machine, version) -> {
            if (version.allows(replayedLevel, copy)) {
                machine.apply(copy);
            }
        });
        return NOTHING;
    }

    @Override
    public void receive(Entry entry) {
        LogEntry copy = LogEntry.copyOf(entry);
        keep(entry.length(), (machine, version) -> machine.receive(copy));
    }

    @Override
    public void viewChanged(View view) {
        keep((long) EVENT_BYTES * view.size(), (machine, version) -> machine.viewChanged(view));
    }

    @Override
    public void levelChanged(int level) {
        keep(0, (machine, version) -> {
            replayedLevel = level;
            machine.levelChanged(level);
        });
    }

    @Override
    public void tallied(Tally tally, long index) {
        long size = tally.answers().values().stream()
                .mapToLong(ByteBuffer::remaining)
                .sum();
        keep(size, (machine, version) -> machine.tallied(tally, index));
    }

    /** Passes everything that was buffered to the machine, in order. */
    public void replay(StateMachine machine, ModelVersion version) {
        events.forEach(event -> event.to(machine, version));
    }

    /** The state to which {@link #replay} applies. Writing it fails if events were lost. */
    public Optional<Snapshot> saved() {
        return full
                ? Optional.of(out -> {
                    throw new IOException("too many entries arrived for a model while it was missing");
                })
                : saved;
    }

    @Override
    public boolean isComplete() {
        return false;
    }

    /** True if something could not be buffered. */
    public boolean isFull() {
        return full;
    }

    @Override
    public Snapshot snapshot() {
        throw new IllegalStateException("a model that is being replaced can't take a snapshot");
    }

    @Override
    public void restore(java.io.InputStream in) {
        throw new IllegalStateException("a model that is being replaced can't restore a snapshot");
    }
}
