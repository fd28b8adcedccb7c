package org.consort.simulation;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.RegionWatch;
import org.consort.memory.machine.MemoryFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.model.WatchCursor;
import org.consort.testkit.check.MemoryOrder;
import org.consort.testkit.check.WatchCompleteness;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the shared memory model and adds a client at each node. The client acts at regular intervals, across all
 * incarnations and all versions of the model.
 */
final class MemoryWorkload extends WrappedFactory {

    static final int PARTIES = 3;

    private static final long GAP_NANOS = 6_000_000L;
    private static final int MOST = 200;

    final MemoryOrder order = new MemoryOrder();
    final WatchCompleteness watches = new WatchCompleteness();
    final List<String> wrong = new ArrayList<>();
    final MemoryFlaw flaw;
    private final Map<Group, MemoryClient> clients = new IdentityHashMap<>();
    private final Map<Long, Map<Integer, String>> passages = new TreeMap<>();
    private final SeededRandom random;
    private long clock;
    private long arrivals;
    private long values;

    MemoryWorkload(long seed, MemoryFlaw flaw) {
        super(new MemoryFactory());
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
    }

    long now() {
        return ++clock;
    }

    /** Returns a unique value, so that each value is written only once. */
    long value() {
        return ++values;
    }

    void arrives() {
        arrivals++;
    }

    void passed(String who, BarrierResult passage) {
        String other =
                passages.computeIfAbsent(passage.index(), i -> new TreeMap<>()).put(passage.arrival(), who);
        if (other != null || passage.arrival() >= PARTIES) {
            wrong.add("Barrier: " + who + " passed with " + passage + ", and so did " + other);
        }
        if ((long) passages.size() * PARTIES > arrivals) {
            wrong.add("Barrier: opened " + passages.size() + " times for " + PARTIES + " parties, but only " + arrivals
                    + " came");
        }
    }

    int passages() {
        return passages.size();
    }

    /** Returns the first violation, prefixed with the name of the violated property. */
    Optional<String> violation() {
        return wrong.stream()
                .findFirst()
                .or(() -> order.violation().map(v -> "MemoryOrder: " + v))
                .or(() -> watches.violation().map(v -> "WatchCompleteness: " + v));
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        MemoryClient client =
                clients.computeIfAbsent(group, g -> new MemoryClient(this, random.split(), "s" + clients.size()));
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public Map<String, Object> detach() {
                return model.detach();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                return new ClientDriver(
                        model.machine(flaw.inject(context)),
                        context,
                        new ClientDriver.Options(
                                GAP_NANOS,
                                MOST,
                                () -> client.act(group.get(Memory.class)),
                                () -> client.watch().ifPresent(watch -> forget(watch, (Memory) model.api())),
                                flaw.entryMutator()));
            }
        };
    }

    private void forget(RegionWatch watch, Memory present) {
        if (flaw == MemoryFlaw.FORGETS_WATCHES && watch.notifiedIndex() >= 0) {
            WatchCursor.of(watch)
                    .moveTo(Math.max(watch.notifiedIndex(), present.position().index()));
        }
    }
}
