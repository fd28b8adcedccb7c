package org.consort.memory.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.memory.RegionInfo;
import org.consort.models.DeclinedException;
import org.consort.models.ModelStateMachine;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;

/**
 * Applies the entries of the log to the shared memory, in the same way at every member. Each request is executed
 * completely or not at all.
 */
final class MemoryStateMachine extends ModelStateMachine<MemoryState> {

    private final LocalRegistry registry;
    private final PartyLossDetector lossDetector;
    private volatile MemoryState state = new MemoryState();
    private volatile boolean stopped;
    private long timeline;

    MemoryStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.lossDetector = new PartyLossDetector(context, self(), registry.knownParties());
    }

    /**
     * Returns the current state. May be called on any thread, but only the group's thread may access the state's
     * barriers.
     */
    MemoryState state() {
        return state;
    }

    /** Returns true if this state machine has stopped and will apply no more entries. May be called on any thread. */
    boolean isStopped() {
        return stopped;
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        if (registry.reaches(this, entry)) {
            serve();
        }
        try {
            checkLength(entry, Limits.ENTRY_BYTES);
            return dispatch(in.getByte(), entry, in);
        } finally {
            state.at(entry.epoch(), entry.index());
            context().memory().reportState(state.regions().sizeBytes());
        }
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.rejected(MemoryError.MALFORMED, why);
    }

    private ByteBuffer dispatch(int kind, Entry entry, ByteReader in) {
        return switch (kind) {
            case RequestCodec.WRITE -> write(entry, in);
            case RequestCodec.CREATE -> create(entry, in);
            case RequestCodec.DROP -> drop(entry, in);
            case RequestCodec.ARRIVE -> arrive(entry, in);
            case RequestCodec.WITHDRAW -> withdraw(entry, in);
            case RequestCodec.ABANDON -> abandon(entry, in);
            default -> throw new MalformedException("an entry of kind " + kind);
        };
    }

    private ByteBuffer write(Entry entry, ByteReader in) {
        long token = in.getLong();
        ReleasedWrites.Fate fate = ReleasedWrites.Fate.RETURNED;
        try {
            WriteOperation operation = WriteOperation.read(in, state.regions());
            long before = operation.write();
            fate = ReleasedWrites.Fate.APPLIED;
            // Advance the position before looking for watches, so that a concurrently added watch either receives this
            // entry or begins after it.
            state.at(entry.epoch(), entry.index());
            registry.watchers().wrote(this, entry.index(), operation);
            return entry.isLocal() && operation.isAnswered() ? Responses.number(before) : NOTHING;
        } finally {
            // Settle the session's pending writes before the next entry is applied. Otherwise the session would keep
            // reading its own pending write and miss later writes.
            if (entry.isLocal()) {
                registry.settle(token, fate);
            }
        }
    }

    private ByteBuffer create(Entry entry, ByteReader in) {
        String name = Names.read(in);
        long size = in.getLong(1, RegionInfo.MAX_SIZE_BYTES);
        long limit = Math.min(in.getLong(0, Long.MAX_VALUE), Limits.ALL_BYTES);
        in.atEnd();
        Regions regions = state.regions();
        RegionBytes there = regions.get(name);
        if (there != null) {
            return existing(there, size);
        }
        if (regions.sizeBytes() > limit - size) {
            throw new DeclinedException(
                    MemoryError.QUOTA,
                    "cannot create region '" + name + "' of " + size + " bytes: the existing regions use "
                            + regions.sizeBytes()
                            + " bytes, and the smallest member's memory budget, or memory.limit.bytes, allows "
                            + limit);
        }
        if (regions.byName().size() >= Limits.REGIONS) {
            throw new DeclinedException(
                    MemoryError.LIMIT, "the limit of " + Limits.REGIONS + " regions is reached: drop one first");
        }
        regions.add(new RegionBytes(name, entry.index(), size));
        return Responses.number(entry.index());
    }

    private static ByteBuffer existing(RegionBytes there, long size) {
        if (there.sizeBytes() != size) {
            throw new DeclinedException(
                    MemoryError.REGION_EXISTS,
                    "region '" + there.name() + "' already exists and has " + there.sizeBytes() + " bytes, not "
                            + size);
        }
        return Responses.number(there.id());
    }

    private ByteBuffer drop(Entry entry, ByteReader in) {
        RegionBytes region = state.regions().named(Names.read(in));
        in.atEnd();
        state.regions().remove(region);
        state.at(entry.epoch(), entry.index());
        registry.watchers().dropped(this, entry.index(), region.name());
        return NOTHING;
    }

    private ByteBuffer arrive(Entry entry, ByteReader in) {
        long token = in.getLong();
        String name = Names.read(in);
        int parties = in.getInt(1, BarrierResult.MAX_PARTIES);
        Set<Long> givenUp = new HashSet<>();
        for (int left = in.getInt(0, BarrierResult.MAX_PARTIES); left > 0; left--) {
            givenUp.add(in.getLong());
        }
        in.atEnd();
        if (!givenUp.isEmpty()) {
            removeOwn(entry, name, earlier -> givenUp.contains(earlier.token()));
        }
        BarrierArrival arrival = new BarrierArrival(entry.index(), entry.sender(), token);
        List<BarrierArrival> passed = state.barriers().arrive(name, parties, arrival);
        if (passed.isEmpty()) {
            if (entry.isLocal()) {
                registry.barrierCallers().find(name, token).ifPresent(caller -> attach(caller, arrival));
                lossDetector.waits(name, parties);
            }
            return Responses.waiting();
        }
        lossDetector.passed(name, passed);
        Receipt receipt = receipt(entry);
        for (int i = 0; i < passed.size(); i++) {
            replyTo(passed.get(i), new Outcome.Done<>(receipt, new BarrierResult(entry.index(), i)));
        }
        return Responses.number(passed.size() - 1);
    }

    private void attach(BarrierCallers.Caller caller, BarrierArrival arrival) {
        arrival.caller(Optional.of(caller));
        caller.future()
                .whenComplete((reply, failure) -> context().execute(() -> {
                    if (arrival.isGivenUp()) {
                        abandon(caller.barrier(), arrival);
                    }
                }));
    }

    private ByteBuffer withdraw(Entry entry, ByteReader in) {
        String name = Names.read(in);
        in.atEnd();
        state.barriers()
                .remove(name, arrival -> arrival.member().equals(entry.sender()))
                .forEach(arrival -> replyTo(
                        arrival,
                        new Outcome.Rejected<>(
                                MemoryError.WITHDRAWN, "this node withdrew from barrier '" + name + "'")));
        return NOTHING;
    }

    /** Removes an arrival of the sender for which no caller waits any more, or whose barrier has lost a party. */
    private ByteBuffer abandon(Entry entry, ByteReader in) {
        String name = Names.read(in);
        long index = in.getLong();
        in.atEnd();
        // Do not check whether a caller still waits. That information is not replicated, and only the sender of this
        // entry has it.
        removeOwn(entry, name, arrival -> arrival.index() == index);
        return NOTHING;
    }

    private void removeOwn(Entry entry, String barrier, Predicate<BarrierArrival> which) {
        state.barriers()
                .remove(barrier, arrival -> arrival.member().equals(entry.sender()) && which.test(arrival))
                .forEach(arrival -> lossDetector
                        .remove(arrival)
                        .ifPresentOrElse(
                                loss -> reject(arrival, loss),
                                () -> replyTo(
                                        arrival,
                                        new Outcome.Unknown<>("its arrival at '" + barrier + "' was abandoned"))));
    }

    private void reject(BarrierArrival arrival, PartyLossDetector.Loss loss) {
        arrival.takeCaller().ifPresent(caller -> {
            registry.barrierCallers().remove(caller);
            context().complete(() -> {
                caller.party().acknowledge(loss.departed());
                caller.party().reply(caller.future(), loss.rejection());
            });
        });
    }

    private void replyTo(BarrierArrival arrival, Outcome<BarrierResult> reply) {
        lossDetector.remove(arrival);
        arrival.takeCaller().ifPresent(caller -> {
            registry.barrierCallers().remove(caller);
            context().complete(() -> caller.future().complete(reply));
        });
    }

    @Override
    public void viewChanged(View view) {
        timeline = view.timeline();
        enter();
        if (registry.reaches(this, view)) {
            serve();
        } else if (registry.isVisible(this)) {
            registry.watchers().follow(timeline);
        }
        lossDetector.enter(view, state.barriers().all());
        if (!view.contains(self())) {
            leaveBarriers();
        }
        state.barriers().removeAll(member -> !view.contains(member));
    }

    @Override
    public void alarm(long token) {
        lossDetector.alarm(state.barriers().all());
    }

    @Override
    public boolean isAwaited() {
        return state.barriers().all().stream()
                .anyMatch(barrier -> barrier.arrivals().stream().anyMatch(BarrierArrival::hasCaller));
    }

    @Override
    public void stop() {
        stopped = true;
        leaveBarriers();
        registry.watchers().stop(this);
    }

    private void leaveBarriers() {
        for (Barriers.Barrier barrier : state.barriers().all()) {
            barrier.arrivals()
                    .forEach(arrival -> replyTo(
                            arrival,
                            new Outcome.Unknown<>(
                                    "this incarnation of the member ended while it was waiting at barrier '"
                                            + barrier.name() + "'; a later incarnation is not waiting there")));
        }
    }

    @Override
    protected Snapshot capture() {
        return new StateSnapshot(state, context().memory().heapBytes());
    }

    @Override
    protected MemoryState read(InputStream in) throws IOException {
        long heap = context().memory().heapBytes();
        return StateSnapshot.FORMAT.read(
                in, content -> new StateReader(content, read -> registry.makeRoom(read, heap)).read());
    }

    @Override
    public boolean supportsHandover() {
        return true;
    }

    @Override
    public void takeOver(Snapshot snapshot) {
        continueWith(((StateSnapshot) snapshot).source());
    }

    @Override
    protected void begin(Optional<MemoryState> restored) {
        restored.ifPresent(saved -> {
            leaveBarriers();
            MemoryState before = state;
            state = saved;
            before.regions().close();
        });
        context().memory().reportState(state.regions().sizeBytes());
        if (registry.isVisible(this)) {
            serve();
        }
    }

    private void serve() {
        registry.serve(this);
        registry.watchers().begin(this, timeline);
        abandonOwn();
    }

    /**
     * Withdraws this member's arrivals for which no caller waits any more. If the member was waiting at a barrier
     * before its bundle was updated, its callers have already received the outcome {@code Unknown}.
     */
    private void abandonOwn() {
        for (Barriers.Barrier barrier : state.barriers().all()) {
            for (BarrierArrival arrival : barrier.arrivals()) {
                if (arrival.member().equals(self()) && !arrival.hasCaller()) {
                    abandon(barrier.name(), arrival);
                }
            }
        }
    }

    private void abandon(String barrier, BarrierArrival arrival) {
        context().submitUntilOrdered(RequestCodec.abandon(barrier, arrival.index()));
    }
}
