package org.consort.memory.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
import org.consort.View;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.memory.RegionInfo;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/** Applies the entries of the log, the same at every member. Each request is executed completely or not at all. */
final class MemoryStateMachine implements StateMachine {

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final StateMachineContext context;
    private final LocalRegistry registry;
    private final MemberId self;
    private final AtomicReference<@Nullable MemoryState> restored = new AtomicReference<>();
    private volatile MemoryState state = new MemoryState();
    private volatile boolean stopped;
    private final AtomicBoolean armed = new AtomicBoolean();
    private boolean serves;
    private long line;

    MemoryStateMachine(StateMachineContext context, LocalRegistry registry) {
        this.context = context;
        this.registry = registry;
        this.self = context.group().self();
    }

    /** Any thread. */
    StateMachineContext context() {
        return context;
    }

    /** The current state. Any thread, but only the group's thread may use its barriers. */
    MemoryState state() {
        return state;
    }

    /** Whether it has applied its last entry. Any thread. */
    boolean isStopped() {
        return stopped;
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        enter();
        try {
            if (entry.length() > Limits.ENTRY_BYTES) {
                throw new MalformedException("an entry of " + entry.length() + " bytes");
            }
            RequestReader in = new RequestReader(entry.payload());
            return act(in.u8(), entry, in);
        } catch (DeclinedException declined) {
            registry.counters().refused.increment();
            return entry.isLocal() ? ResponseCodec.refused(declined.reason(), declined.detail()) : NOTHING;
        } catch (MalformedException e) {
            registry.counters().malformed.increment();
            return entry.isLocal()
                    ? ResponseCodec.refused(MemoryError.MALFORMED, String.valueOf(e.getMessage()))
                    : NOTHING;
        } finally {
            state.at(entry.epoch(), entry.index());
        }
    }

    private ByteBuffer act(int kind, Entry entry, RequestReader in) {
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

    private ByteBuffer write(Entry entry, RequestReader in) {
        long token = in.i64();
        ReleasedWrites.Fate fate = ReleasedWrites.Fate.RETURNED;
        try {
            WriteOperation operation = WriteOperation.read(in, state.regions());
            long before = operation.write();
            fate = ReleasedWrites.Fate.APPLIED;
            // Before it looks for watches: one that is added now begins either before this entry or after it.
            state.at(entry.epoch(), entry.index());
            registry.watchers().wrote(this, entry.index(), operation);
            return entry.isLocal() && operation.isAnswered() ? ResponseCodec.number(before) : NOTHING;
        } finally {
            // Settle it before the next entry is written: a session that reads its own write must not miss later
            // writes.
            if (entry.isLocal()) {
                registry.settle(token, fate);
            }
        }
    }

    private ByteBuffer create(Entry entry, RequestReader in) {
        String name = in.name();
        long size = in.i64(1, RegionInfo.SIZE_LIMIT);
        long limit = Math.min(in.i64(0, Long.MAX_VALUE), Limits.ALL_BYTES);
        in.done();
        Regions regions = state.regions();
        RegionBytes there = regions.get(name);
        if (there != null) {
            return existing(there, size);
        }
        if (regions.sizeBytes() > limit - size) {
            throw new DeclinedException(
                    MemoryError.QUOTA,
                    "region '" + name + "' of " + size + " bytes: all regions together have " + regions.sizeBytes()
                            + " already, and the setting memory.limit.bytes allows " + limit);
        }
        if (regions.all().size() >= Limits.REGIONS) {
            throw new DeclinedException(
                    MemoryError.LIMIT,
                    "there are " + Limits.REGIONS + " regions, no more are possible: drop one first");
        }
        regions.add(new RegionBytes(name, entry.index(), size));
        return ResponseCodec.number(entry.index());
    }

    private static ByteBuffer existing(RegionBytes there, long size) {
        if (there.sizeBytes() != size) {
            throw new DeclinedException(
                    MemoryError.REGION_EXISTS,
                    "region '" + there.name() + "' already exists and has " + there.sizeBytes() + " bytes, not "
                            + size);
        }
        return ResponseCodec.number(there.id());
    }

    private ByteBuffer drop(Entry entry, RequestReader in) {
        RegionBytes region = state.regions().named(in.name());
        in.done();
        state.regions().remove(region);
        state.at(entry.epoch(), entry.index());
        registry.watchers().dropped(this, entry.index(), region.name());
        return NOTHING;
    }

    private ByteBuffer arrive(Entry entry, RequestReader in) {
        long token = in.i64();
        String name = in.name();
        int parties = in.i32(1, BarrierResult.PARTIES);
        Set<Long> givenUp = new HashSet<>();
        for (int left = in.i32(0, BarrierResult.PARTIES); left > 0; left--) {
            givenUp.add(in.i64());
        }
        in.done();
        if (!givenUp.isEmpty()) {
            removeOwn(entry, name, earlier -> givenUp.contains(earlier.token()));
        }
        BarrierArrival arrival = new BarrierArrival(entry.index(), entry.sender(), token);
        List<BarrierArrival> passed = state.barriers().arrive(name, parties, arrival);
        if (passed.isEmpty()) {
            if (entry.isLocal()) {
                registry.barrierCallers().find(name, token).ifPresent(caller -> attach(caller, arrival));
            }
            return ResponseCodec.waiting();
        }
        Receipt receipt = new Receipt(entry.epoch(), entry.index());
        for (int i = 0; i < passed.size(); i++) {
            tell(passed.get(i), new Reply.Done<>(receipt, new BarrierResult(entry.index(), i)));
        }
        return ResponseCodec.number(passed.size() - 1);
    }

    private void attach(BarrierCallers.Caller caller, BarrierArrival arrival) {
        arrival.caller(Optional.of(caller));
        var unused = caller.future()
                .whenComplete((reply, failure) -> context.execute(() -> {
                    if (arrival.isGivenUp()) {
                        abandon(caller.barrier(), arrival);
                    }
                }));
    }

    private ByteBuffer withdraw(Entry entry, RequestReader in) {
        String name = in.name();
        in.done();
        state.barriers()
                .remove(name, arrival -> arrival.member().equals(entry.sender()))
                .forEach(arrival -> tell(
                        arrival,
                        new Reply.Refused<>(MemoryError.WITHDRAWN, "this node withdrew from barrier '" + name + "'")));
        return NOTHING;
    }

    /** Removes an arrival of the sender for which no caller waits any more. */
    private ByteBuffer abandon(Entry entry, RequestReader in) {
        String name = in.name();
        long index = in.i64();
        in.done();
        // Don't check whether a caller waits: only one member knows that, and it is the one that sent the entry.
        removeOwn(entry, name, arrival -> arrival.index() == index);
        return NOTHING;
    }

    private void removeOwn(Entry entry, String barrier, Predicate<BarrierArrival> which) {
        state.barriers()
                .remove(barrier, arrival -> arrival.member().equals(entry.sender()) && which.test(arrival))
                .forEach(arrival ->
                        tell(arrival, new Reply.Unknown<>("its arrival at '" + barrier + "' was abandoned")));
    }

    private void tell(BarrierArrival arrival, Reply<BarrierResult> reply) {
        arrival.takeCaller().ifPresent(caller -> {
            registry.barrierCallers().remove(caller);
            context.complete(() -> caller.future().complete(reply));
        });
    }

    @Override
    public void viewChanged(View view) {
        line = view.line();
        enter();
        registry.watchers().follow(line);
        state.barriers().removeAll(member -> !view.contains(member));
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
                    .forEach(arrival -> tell(
                            arrival,
                            new Reply.Unknown<>("this incarnation of the member ended while it waited at barrier '"
                                    + barrier.name() + "'; a later one does not wait there")));
        }
    }

    @Override
    public Snapshot snapshot() {
        enter();
        return new StateSnapshot(state);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        long heap = Runtime.getRuntime().maxMemory();
        restored.set(new StateReader(in, read -> registry.makeRoom(read, heap)).read());
    }

    /** Starts to serve, and takes over the state that {@link #restore} read on another thread. Called before anything else on the group's thread. */
    private void enter() {
        if (serves && restored.get() == null) {
            return;
        }
        MemoryState saved = restored.getAndSet(null);
        if (saved != null) {
            leaveBarriers();
            MemoryState before = state;
            state = saved;
            before.regions().close();
        }
        serves = true;
        registry.serve(this);
        registry.watchers().begin(this, line);
        abandonOwn();
    }

    /**
     * Withdraws this same member from the barriers where no caller of it waits any more. If it waited there before its bundle was updated, its callers
     * already got the reply {@code Unknown}.
     */
    private void abandonOwn() {
        for (Barriers.Barrier barrier : state.barriers().all()) {
            for (BarrierArrival arrival : barrier.arrivals()) {
                if (arrival.member().equals(self) && !arrival.hasCaller()) {
                    abandon(barrier.name(), arrival);
                }
            }
        }
    }

    private void abandon(String barrier, BarrierArrival arrival) {
        var unused = context.submit(RequestCodec.abandon(barrier, arrival.index()), Delivery.ATOMIC)
                .thenAccept(this::abandoned);
    }

    private void abandoned(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected && armed.compareAndSet(false, true)) {
            context.callAfter(AGAIN_NANOS, 0);
        }
    }

    /** Tries again after the group was busy: nobody else would ever remove these arrivals. */
    @Override
    public void alarm(long token) {
        enter();
        armed.set(false);
        abandonOwn();
    }
}
