package org.consort.memory.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.RegionInfo;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ValueFuture;
import org.consort.spi.memory.BarrierParty;
import org.consort.spi.memory.MemoryBackend;
import org.consort.spi.memory.RegionView;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.model.Model;

/**
 * The {@link Memory} that users call, on any thread and across all incarnations of the member. It turns calls into log
 * entries, and responses into results.
 */
final class MemoryApi implements Memory, MemoryBackend {

    /** The value of {@code limitBytes} if no limit is configured. The limit is then derived from the memory budget. */
    static final long FROM_BUDGET = -1;

    private static final MemoryState NOTHING_YET = new MemoryState();

    private final Group group;
    private final LocalRegistry registry;
    private final long limitBytes;

    MemoryApi(Group group, LocalRegistry registry, long limitBytes) {
        this.group = group;
        this.registry = registry;
        this.limitBytes = limitBytes;
    }

    @Override
    public CompletableFuture<Long> create(String region, long sizeBytes) {
        if (sizeBytes < 1 || sizeBytes > RegionInfo.MAX_SIZE_BYTES) {
            throw new IllegalArgumentException(
                    "invalid region size of " + sizeBytes + " bytes: use 1 to " + RegionInfo.MAX_SIZE_BYTES);
        }
        long limit = limitBytes != FROM_BUDGET
                ? limitBytes
                : registry.serving()
                        .map(machine -> machine.context().memory().stateLimitBytes())
                        .orElse(0L);
        return ValueFuture.of(
                submit(RequestCodec.create(Names.check("name", region), sizeBytes, limit), ResponseCodec::number));
    }

    @Override
    public CompletableFuture<Long> drop(String region) {
        return ValueFuture.of(submit(RequestCodec.drop(Names.check("name", region)), ResponseCodec::index));
    }

    @Override
    public Map<String, RegionInfo> regions() {
        Map<String, RegionInfo> all = new TreeMap<>();
        state().regions()
                .byName()
                .values()
                .forEach(region -> all.put(
                        region.name(),
                        new RegionInfo(region.name(), region.id(), region.sizeBytes(), region.allocatedBytes())));
        return all;
    }

    @Override
    public CompletableFuture<BarrierResult> awaitBarrier(String name, int parties) {
        return awaitBarrier(name, parties, new BarrierParty());
    }

    @Override
    public CompletableFuture<BarrierResult> awaitBarrier(String name, int parties, BarrierParty party) {
        Names.check("name", name);
        if (parties < 1 || parties > BarrierResult.MAX_PARTIES) {
            throw new IllegalArgumentException(
                    "invalid number of barrier parties, " + parties + ": use 1 to " + BarrierResult.MAX_PARTIES);
        }
        Optional<MemoryStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return ValueFuture.of(notYet());
        }
        CompletableFuture<Outcome<BarrierResult>> passed = at.get().context().future();
        BarrierCallers callers = registry.barrierCallers();
        BarrierCallers.Caller caller = callers.add(name, party, passed);
        // Include the earlier arrivals whose callers have stopped waiting. Their withdrawal may reach the log after
        // this entry, and a party that arrives again must not be counted twice.
        at.get()
                .context()
                .submit(RequestCodec.arrive(caller.token(), name, parties, callers.givenUp(name)), Delivery.ATOMIC)
                .thenAccept(outcome -> {
                    // If the party has to wait, the state machine completes the caller's future later.
                    if (!Responses.isWaiting(outcome)) {
                        callers.remove(caller);
                        passed.complete(ResponseCodec.passage(outcome));
                    }
                });
        return ValueFuture.of(passed);
    }

    @Override
    public CompletableFuture<Long> leaveBarrier(String barrier) {
        return ValueFuture.of(submit(RequestCodec.withdraw(Names.check("name", barrier)), ResponseCodec::index));
    }

    @Override
    public Registration watch(RegionWatch watch, RegionListener listener) {
        Names.check("name", watch.region());
        return registry.watchers().add(watch, requireNonNull(listener, "listener"));
    }

    @Override
    public CompletableFuture<Receipt> sync() {
        Optional<MemoryStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return ValueFuture.of(notYet());
        }
        CompletableFuture<Outcome<Receipt>> reply = at.get().context().future();
        at.get().context().readPoint(outcome -> {
            if (outcome instanceof Outcome.Done<Receipt> read) {
                Receipt receipt = read.receipt();
                at.get().context().complete(() -> reply.complete(new Outcome.Done<>(receipt, receipt)));
            } else {
                reply.complete(outcome.asFailure());
            }
        });
        return ValueFuture.of(reply);
    }

    @Override
    public Receipt position() {
        MemoryState state = state();
        return new Receipt(state.epoch(), state.index());
    }

    @Override
    public Statistics statistics() {
        MemoryState state = state();
        MemoryCounters counters = registry.counters();
        Statistics.Builder all = Statistics.builder();
        all.put("memory.compacted", counters.compacted.sum());
        all.put("memory.index", state.index());
        all.put("memory.malformed", counters.malformed.sum());
        all.put("memory.refused", counters.refused.sum());
        all.put("memory.regions", state.regions().byName().size());
        all.put(
                "memory.regions.bytes",
                state.regions().byName().values().stream()
                        .mapToLong(RegionBytes::sizeBytes)
                        .sum());
        all.put("memory.allocated.bytes", state.regions().allocatedBytes());
        all.put("memory.watches", registry.watchers().size());
        return all.build();
    }

    @Override
    public Optional<RegionView> regionView(String region) {
        MemoryState state = registry.serving()
                .orElseThrow(() -> Model.notJoined(group).exception())
                .state();
        RegionBytes found = state.regions().get(region);
        boolean gone = found != null && found.stamp() == RegionView.ENDED;
        if (gone && state == state() && state.regions().get(region) == found) {
            throw new NotExecutedException(
                    Outcome.Reason.NOT_A_MEMBER,
                    "this node has dropped its own regions and has not received the group's regions yet: "
                            + group.stateDetail());
        }
        return gone ? regionView(region) : Optional.ofNullable(found);
    }

    @Override
    public CompletableFuture<?> future() {
        Optional<MemoryStateMachine> at = registry.serving();
        return at.isEmpty() ? new CallbackFuture<>() : at.get().context().future();
    }

    @Override
    public CompletableFuture<Long> publish(ReleasedWrites publication) {
        Optional<MemoryStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return ValueFuture.of(notYet());
        }
        // A caller that waits for room publishes the writes again after a refusal has returned them.
        publication.settle(ReleasedWrites.Fate.OPEN);
        long token = registry.publications().add(publication);
        return ValueFuture.of(at.get()
                .context()
                .submit(RequestCodec.write(token, publication), Delivery.ATOMIC)
                .thenApply(outcome -> {
                    // This has no effect if this member has applied the entry, because the state machine has then
                    // already settled the writes.
                    registry.settle(
                            token,
                            outcome instanceof Outcome.NotExecuted
                                    ? ReleasedWrites.Fate.RETURNED
                                    : ReleasedWrites.Fate.UNKNOWN);
                    return ResponseCodec.number(outcome);
                }));
    }

    private <T> CompletableFuture<Outcome<T>> submit(
            ByteBuffer entry, Function<Outcome<ByteBuffer>, Outcome<T>> reply) {
        Optional<MemoryStateMachine> at = registry.serving();
        return at.isEmpty()
                ? notYet()
                : at.get().context().submit(entry, Delivery.ATOMIC).thenApply(reply);
    }

    /**
     * Rejects a call that is made before the first incarnation serves requests. An incarnation that has ended rejects
     * calls itself.
     */
    private <T> CompletableFuture<Outcome<T>> notYet() {
        return CompletableFuture.completedFuture(Model.notJoined(group));
    }

    private MemoryState state() {
        return registry.serving().map(MemoryStateMachine::state).orElse(NOTHING_YET);
    }
}
