package org.consort.models;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.ErrorCode;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * The part of a state machine that is the same in all models. It turns refused and malformed requests into responses,
 * and it passes a restored state from the thread that read it to the group's thread.
 *
 * <p>A subclass must call {@link #enter} first in the other methods that the host calls on the group's thread, such as
 * {@link #viewChanged}.
 *
 * @param <S> the state as it is read from a snapshot
 */
public abstract class ModelStateMachine<S> implements StateMachine {

    private final StateMachineContext context;
    private final ModelCounters counters;
    private final MemberId self;
    private final AtomicReference<@Nullable S> restored = new AtomicReference<>();
    private boolean serves;

    /** Creates the model's state machine for one incarnation of this member. */
    protected ModelStateMachine(StateMachineContext context, ModelCounters counters) {
        this.context = context;
        this.counters = counters;
        // Capture the ID now, because group.self() changes when the next incarnation begins.
        this.self = context.group().self();
    }

    /** Returns the context of this incarnation. May be called on any thread. */
    public final StateMachineContext context() {
        return context;
    }

    /** Returns the member that this state machine belongs to. May be called on any thread. */
    public final MemberId self() {
        return self;
    }

    @Override
    public final ByteBuffer apply(Entry entry) {
        enter();
        try {
            return execute(entry, reader(entry));
        } catch (DeclinedException e) {
            counters.refused.increment();
            declined(e.reason());
            return entry.isLocal() ? e.response() : NOTHING;
        } catch (MalformedException e) {
            counters.malformed.increment();
            return entry.isLocal() ? malformed(e.getMessage()) : NOTHING;
        }
    }

    @Override
    public final Snapshot snapshot() {
        enter();
        return capture();
    }

    @Override
    public final void restore(InputStream in) throws IOException {
        continueWith(read(in));
    }

    /**
     * Replaces the state before the next event. A subclass that supports handover calls this from {@link #takeOver}.
     */
    protected final void continueWith(S state) {
        restored.set(state);
    }

    /**
     * Executes the request in an entry, completely or not at all, and returns the response.
     *
     * @throws DeclinedException if the request is refused
     * @throws MalformedException if it can't be decoded
     */
    protected abstract ByteBuffer execute(Entry entry, ByteReader in);

    /** Returns the response that the submitter receives for a log entry that can't be decoded. */
    protected abstract ByteBuffer malformed(String why);

    /** Called after a request was refused. */
    protected void declined(ErrorCode reason) {}

    /** Captures the present state; see {@link StateMachine#snapshot}. */
    protected abstract Snapshot capture();

    /** Reads a snapshot. Runs on a thread other than the group's, and must not change the current state. */
    protected abstract S read(InputStream in) throws IOException;

    /**
     * Starts to serve. Called on the group's thread before the first event, and again after each {@link #restore}.
     *
     * @param restored the state that replaces the present one; empty if the state machine keeps its initial state
     */
    protected abstract void begin(Optional<S> restored);

    /** Calls {@link #begin} if it has not been called yet, or if a restored state is waiting to be installed. */
    protected final void enter() {
        if (!serves || restored.get() != null) {
            serves = true;
            begin(Optional.ofNullable(restored.getAndSet(null)));
        }
    }

    /** Returns true if {@link #begin} has been called. Must be called on the group's thread. */
    protected final boolean serves() {
        return serves;
    }

    /** A reader of an entry's payload. The views that it returns are read-only. */
    protected static ByteReader reader(Entry entry) {
        // payload() returns a new buffer on each call, so setting its byte order here is safe and saves the reader from
        // creating a duplicate.
        return ByteReader.of(entry.payload().order(ByteOrder.LITTLE_ENDIAN));
    }

    /** The position of an entry in the log. */
    protected static Receipt receipt(Entry entry) {
        return new Receipt(entry.epoch(), entry.index());
    }

    /** Throws {@link MalformedException} if an entry is larger than the limit. */
    protected static void checkLength(Entry entry, int limitBytes) {
        if (entry.length() > limitBytes) {
            throw new MalformedException("an entry of " + entry.length() + " bytes");
        }
    }
}
