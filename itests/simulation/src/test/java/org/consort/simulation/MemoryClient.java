package org.consort.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.MemoryEvent;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;
import org.consort.spi.memory.MemoryBackend;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.testkit.check.MemoryOrder.Operation;
import org.consort.testkit.check.WatchCompleteness;
import org.consort.testkit.sim.SeededRandom;

/**
 * A client that reads and writes the shared memory in all modes, and records the values that it observes and the
 * outcomes of its requests.
 */
final class MemoryClient {

    private static final String ONE = "one";
    private static final String TWO = "two";
    private static final long SIZE = 200_000;
    private static final String BARRIER = "barrier";

    /**
     * The cells that the client uses in both regions. Some are adjacent, some are in different lines, and some are in
     * different chunks.
     */
    private static final List<String> CELLS = List.of(ONE + 0, ONE + 8, ONE + 64, ONE + 100_000, TWO + 0, TWO + 72);

    private static final String COUNTER = ONE + 128;
    private static final String EXCHANGED = ONE + 136;

    private final MemoryWorkload shared;
    private final SeededRandom random;
    private final String name;
    private final AcknowledgedWrites notes;
    private Optional<Session> session = Optional.empty();
    private Optional<RegionWatch> watch = Optional.empty();
    private boolean waits;

    MemoryClient(MemoryWorkload shared, SeededRandom random, String name) {
        this.shared = shared;
        this.random = random;
        this.name = name;
        this.notes = new AcknowledgedWrites(shared, name);
    }

    /** Returns the client's watch, or empty until the client has started to watch. */
    Optional<RegionWatch> watch() {
        return watch;
    }

    void act(Memory memory) {
        if (session.isEmpty()) {
            begin(memory);
        }
        if (memory.regions().size() < 2) {
            memory.create(ONE, SIZE);
            memory.create(TWO, SIZE / 2);
            return;
        }
        try {
            act(memory, session.orElseThrow());
        } catch (ConsortException e) {
            // Skip this step, because the model is unavailable while it is being updated.
            return;
        }
    }

    private void begin(Memory memory) {
        session = Optional.of(Session.on(shared.flaw == MemoryFlaw.FORGETS_OWN_WRITES ? forgetful(memory) : memory));
        RegionWatch here = RegionWatch.of(ONE);
        watch = Optional.of(here);
        memory.watch(here, new RecordingListener(ONE, Optional.of(shared.watches.listener(name))));
        memory.watch(RegionWatch.of(TWO), new RecordingListener(TWO, Optional.empty()));
    }

    private void act(Memory memory, Session mine) {
        switch (random.below(10)) {
            case 0, 1 -> write(mine);
            case 2 -> release(mine);
            case 3 -> writeVolatile(mine);
            case 4 -> add(mine);
            case 5 -> exchange(mine);
            case 6 -> readVolatile(mine);
            case 7 -> readAcquire(mine);
            case 8 -> meet(memory, mine);
            default -> read(mine);
        }
        read(mine);
    }

    private void write(Session mine) {
        for (int left = random.below(3); left >= 0; left--) {
            String cell = random.pick(CELLS);
            long value = shared.value();
            region(mine, cell).setLong(offset(cell), value);
            notes.writes(cell, value);
        }
    }

    private void release(Session mine) {
        AcknowledgedWrites.Release release = notes.releases();
        Outcome.of(mine.release()).thenAccept(reply -> notes.recordOutcome(release, reply, Map.of(), Map.of()));
    }

    private void writeVolatile(Session mine) {
        String cell = random.pick(CELLS);
        long value = shared.value();
        notes.writes(cell, value);
        AcknowledgedWrites.Release release = notes.releases();
        Outcome.of(region(mine, cell).setVolatile(NumberType.LONG, offset(cell), value))
                .thenAccept(reply -> notes.recordOutcome(release, reply, Map.of(), Map.of()));
    }

    private void add(Session mine) {
        AcknowledgedWrites.Release release = notes.releases();
        Outcome.of(region(mine, COUNTER).getAndAdd(NumberType.LONG, offset(COUNTER), 1L))
                .thenAccept(reply -> {
                    long before = reply instanceof Outcome.Done<Long> done ? done.value() : 0;
                    notes.recordOutcome(release, reply, Map.of(COUNTER, before), Map.of(COUNTER, before + 1));
                });
    }

    private void exchange(Session mine) {
        long expected = region(mine, EXCHANGED).getLong(offset(EXCHANGED));
        long value = shared.value();
        AcknowledgedWrites.Release release = notes.releases();
        Outcome.of(region(mine, EXCHANGED).compareAndExchange(NumberType.LONG, offset(EXCHANGED), expected, value))
                .thenAccept(reply -> {
                    long before = reply instanceof Outcome.Done<Long> done ? done.value() : 0;
                    notes.recordOutcome(
                            release,
                            reply,
                            Map.of(EXCHANGED, before),
                            before == expected ? Map.of(EXCHANGED, value) : Map.of());
                });
    }

    private void readVolatile(Session mine) {
        String cell = random.pick(CELLS);
        if (notes.own(cell).isPresent()) {
            return;
        }
        long called = shared.now();
        Outcome.of(region(mine, cell).getVolatile(NumberType.LONG, offset(cell)))
                .thenAccept(reply -> {
                    if (reply instanceof Outcome.Done<Long> done) {
                        shared.order.ordered(new Operation(
                                name + " reads",
                                called,
                                shared.now(),
                                done.receipt().index(),
                                false,
                                Map.of(cell, done.value()),
                                Map.of()));
                    }
                });
    }

    private void readAcquire(Session mine) {
        String cell = random.pick(CELLS);
        if (notes.own(cell).isPresent()) {
            return;
        }
        Outcome.of(region(mine, cell).getAcquire(NumberType.LONG, offset(cell))).thenAccept(reply -> {
            if (reply instanceof Outcome.Done<Long> done) {
                shared.order.read(name, cell, done.value(), Optional.empty());
            }
        });
    }

    private void read(Session mine) {
        for (int left = 1 + random.below(3); left > 0; left--) {
            String cell = random.pick(CELLS);
            shared.order.read(name, cell, region(mine, cell).getLong(offset(cell)), notes.own(cell));
        }
    }

    private void meet(Memory memory, Session mine) {
        if (waits) {
            if (random.chance(0.1)) {
                memory.leaveBarrier(BARRIER);
            }
            return;
        }
        release(mine);
        waits = true;
        shared.arrives();
        CompletableFuture<Outcome<BarrierResult>> passed =
                Outcome.of(memory.awaitBarrier(BARRIER, MemoryWorkload.PARTIES));
        passed.thenAccept(reply -> {
            waits = false;
            if (reply instanceof Outcome.Done<BarrierResult> done) {
                shared.passed(name, done.value());
            }
        });
    }

    private static Region region(Session mine, String cell) {
        return mine.region(cell.substring(0, 3));
    }

    private static long offset(String cell) {
        return Long.parseLong(cell.substring(3));
    }

    /** Plants a bug: released writes are marked as applied immediately, while they are still in flight. */
    private static Memory forgetful(Memory memory) {
        return (Memory) Proxy.newProxyInstance(
                MemoryClient.class.getClassLoader(),
                new Class<?>[] {Memory.class, MemoryBackend.class},
                (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(memory, arguments);
                        if (method.getName().equals("publish")) {
                            ((ReleasedWrites) arguments[0]).settle(ReleasedWrites.Fate.APPLIED);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private final class RecordingListener implements RegionListener {
        private final String region;
        private final Optional<WatchCompleteness.Listener> listener;

        RecordingListener(String region, Optional<WatchCompleteness.Listener> listener) {
            this.region = region;
            this.listener = listener;
        }

        @Override
        public void changed(long index, List<MemoryEvent> changes) {
            Map<String, Long> cells = new TreeMap<>();
            for (MemoryEvent change : changes) {
                for (int at = 0; at < change.bytes().remaining(); at += Long.BYTES) {
                    cells.put(region + (change.offset() + at), change.bytes().getLong(at));
                }
            }
            shared.order.wrote(index, cells);
            listener.ifPresent(each -> each.changed(index, cells.toString()));
        }

        @Override
        public void compacted(long after, long to) {
            listener.ifPresent(each -> each.compacted(after, to));
        }
    }
}
