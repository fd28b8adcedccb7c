package org.consort.host.kernel.log;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.View;
import org.consort.host.base.wire.ViewCodec;
import org.consort.internal.InvariantViolation;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;

/**
 * A placeholder for a model's state machine while the model's bundle is updated. It buffers the log entries and other
 * events for the state machine, up to a limit, and later replays them to the next version. Runs on the group's thread.
 */
public final class ModelStandIn implements StateMachine {

    private static final int LIMIT_BYTES = 1 << 24;
    private static final int EVENT_BYTES = 64;

    /** The kinds of buffered events, which come from the log or from another member. */
    private enum Event {
        APPLY,
        RECEIVE,
        VIEW,
        LEVEL,
        TALLY
    }

    private final Optional<Snapshot> saved;
    private final Runnable overflow;
    private final List<byte[]> events = new ArrayList<>();
    private long bytes;
    private boolean full;

    /**
     * @param saved the model's state before the first buffered event; empty if the model has not started
     * @param overflow called once if more events arrive than can be buffered, so that the next state machine can no
     *     longer catch up
     */
    public ModelStandIn(Optional<Snapshot> saved, Runnable overflow) {
        this.saved = saved;
        this.overflow = overflow;
    }

    private static ByteWriter begin(Event event) {
        return new ByteWriter().putByte(event.ordinal());
    }

    private void keep(ByteWriter event) {
        byte[] encoded = event.toBytes();
        bytes += encoded.length + EVENT_BYTES;
        if (bytes <= LIMIT_BYTES) {
            events.add(encoded);
        } else if (!full) {
            full = true;
            overflow.run();
        }
    }

    private void keep(Event event, Entry entry) {
        keep(begin(event)
                .putInt(entry.ordinal())
                .putId(entry.sender())
                .putFlag(entry.isLocal())
                .putLong(entry.epoch())
                .putLong(entry.index())
                .putBytes(entry.payload()));
    }

    private static Entry readEntry(ByteReader in) {
        LogEntry entry = new LogEntry();
        entry.from(new Member(in.getInt(), in.getId(), Map.of(), Map.of()), in.getFlag(), in.getLong());
        long index = in.getLong();
        byte[] payload = in.getBytes(LIMIT_BYTES);
        return entry.at(index, Slab.of(ByteBuffer.wrap(payload)), 0, payload.length);
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        long index = entry.index();
        InvariantViolation.check(!entry.isLocal(), "this member's entry %d of %d arrived late", index, index);
        keep(Event.APPLY, entry);
        return NOTHING;
    }

    @Override
    public void receive(Entry entry) {
        keep(Event.RECEIVE, entry);
    }

    @Override
    public void viewChanged(View view) {
        ByteWriter out = begin(Event.VIEW);
        ViewCodec.write(out, view);
        keep(out);
    }

    @Override
    public void levelChanged(int level) {
        keep(begin(Event.LEVEL).putInt(level));
    }

    @Override
    public void tallied(Tally tally, long index) {
        ByteWriter out = begin(Event.TALLY)
                .putLong(tally.voteId())
                .putInt(tally.answers().size());
        tally.answers().forEach((ordinal, answer) -> out.putInt(ordinal).putBytes(answer.duplicate()));
        keep(out.putLong(index));
    }

    private static Tally readTally(ByteReader in) {
        long voteId = in.getLong();
        Map<Integer, ByteBuffer> answers = new HashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            answers.put(in.getInt(), ByteBuffer.wrap(in.getBytes(LIMIT_BYTES)).asReadOnlyBuffer());
        }
        return new Tally(voteId, answers);
    }

    /** Passes all buffered events to the given state machine, in order. */
    public void replay(StateMachine machine, ModelVersion version) {
        int level = 0;
        for (byte[] event : events) {
            ByteReader in = ByteReader.of(event);
            switch (in.getEnum(Event.values())) {
                case APPLY -> {
                    Entry entry = readEntry(in);
                    if (version.allows(level, entry)) {
                        machine.apply(entry);
                    }
                }
                case RECEIVE -> machine.receive(readEntry(in));
                case VIEW -> machine.viewChanged(ViewCodec.readView(in));
                case LEVEL -> {
                    level = in.getInt();
                    machine.levelChanged(level);
                }
                case TALLY -> machine.tallied(readTally(in), in.getLong());
            }
        }
    }

    /** Writes the buffered events, without the {@linkplain #saved saved state}. */
    public void write(ByteWriter out) {
        out.putInt(events.size());
        events.forEach(out::putBytes);
    }

    /** Reads buffered events into a stand-in that can only {@link #replay} them. */
    public static ModelStandIn read(ByteReader in) {
        ModelStandIn read = new ModelStandIn(Optional.empty(), () -> {});
        read.events.addAll(in.getList(LIMIT_BYTES, each -> each.getBytes(LIMIT_BYTES)));
        return read;
    }

    /**
     * Returns the saved state on top of which {@link #replay} applies the events. Writing that state fails if events
     * were lost.
     */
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

    /** Returns true if the buffer has overflowed, so that events were lost. */
    public boolean isFull() {
        return full;
    }

    @Override
    public Snapshot snapshot() {
        throw new IllegalStateException("a model that is being replaced can't take a snapshot");
    }

    @Override
    public void restore(InputStream in) {
        throw new IllegalStateException("a model that is being replaced can't restore a snapshot");
    }
}
