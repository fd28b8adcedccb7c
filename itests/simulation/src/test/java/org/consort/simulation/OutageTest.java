package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.View;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.InlineHandler;
import org.consort.control.machine.ControlFactory;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.database.machine.DatabaseFactory;
import org.consort.memory.Memory;
import org.consort.memory.machine.MemoryFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.service.Services;
import org.consort.services.machine.ServicesFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A durable group stalls for several seconds, because two or three of its members die or pause. No process may see any
 * value move backwards, and rows must expire on time.
 */
class OutageTest {

    private static final long LIFE_MILLIS = 6_000;
    private static final long RUN_MILLIS = 10_000;
    /** How late a row may expire. This is less than the shortest outage. */
    private static final long TOLERANCE_MILLIS = 1_800;

    private enum Flaw {
        NONE,
        SHOWS_THE_REPLAY,
        CLOCKS_STAND_STILL,
        CLOCKS_RUN_FAST
    }

    @Test
    void no_value_moves_backwards_after_an_outage_and_rows_with_a_time_to_live_expire_on_time() {
        LongStream.concat(LongStream.range(0, 4), Seeds.fresh("outages", 9))
                .forEach(seed -> assertEquals(Set.of(), run(seed, Flaw.NONE), "seed " + seed));
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({
        "SHOWS_THE_REPLAY, the event goes back",
        "CLOCKS_STAND_STILL, a row expires late",
        "CLOCKS_RUN_FAST, a row expires early"
    })
    void checker_detects_planted_bugs_that_move_values_backwards_or_expire_rows_early_or_late(
            Flaw flaw, String violation) {
        Set<String> found = run(flaw == Flaw.SHOWS_THE_REPLAY ? 3 : 0, flaw);
        assertTrue(found.contains(violation), found::toString);
    }

    private static Set<String> run(long seed, Flaw flaw) {
        SeededRandom random = new SeededRandom(seed);
        long at = random.between(500, 1_000);
        long millis = random.between(2_000, 3_000);
        Stream<Fault> faults = switch ((int) (seed % 4)) {
            case 0 -> Stream.of("b", "c").map(who -> new Fault.Kill(who, true, Fault.DiskFate.KEPT, millis));
            case 1 -> Stream.of("a", "b").map(who -> new Fault.Pause(who, millis));
            case 3 -> Stream.of(new Fault.Split(Set.of("a"), millis));
            default -> Stream.of(new Fault.KillAll(true, millis));
        };
        List<Client> clients = new ArrayList<>();
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(new QuorumFactory()),
                List.of(
                        database(flaw, () -> clients.get(0).process.nowNanos()),
                        new MemoryFactory(),
                        new ControlFactory(),
                        new ServicesFactory()),
                Map.of("quorum.storage", "durable"),
                Optional.of(left -> true),
                true);
        Schedule schedule = Schedule.quiet(seed, 3)
                .load(new Schedule.Load(RUN_MILLIS, 200_000, 100, 1))
                .faults(faults.map(fault -> Schedule.at(at, fault)).toArray(Schedule.Timed[]::new));

        ClusterSim.runOnce(plan, schedule, Trace.none(), process -> clients.add(new Client(process)))
                .orThrow("OutageTest, seed " + seed);
        assertEquals(
                Set.of("revision", "event", "message", "memory", "history", "expiry", "change", "call"),
                clients.stream()
                        .flatMap(client -> client.seen.keySet().stream())
                        .collect(Collectors.toSet()));
        return clients.stream().flatMap(client -> client.violations.stream()).collect(Collectors.toSet());
    }

    private static final class Client implements WatchListener, GroupListener {

        final Set<String> violations = new HashSet<>();
        final Map<String, Long> seen = new HashMap<>();
        private final Application.Process process;
        private final Database database;
        private final Memory memory;
        private final Control control;
        private final Notebook notebook;
        private final Set<Object> effects = new HashSet<>();

        Client(Application.Process process) {
            this.process = process;
            this.database = process.group().get(Database.class);
            this.memory = process.group().get(Memory.class);
            this.control = process.group().get(Control.class);
            database.watch(Watch.of("t", KeyRange.all()), this);
            process.group().listen(this);
            control.register("any", (InlineHandler) change -> {
                once("change", change.receipt());
                return ByteBuffer.allocate(0);
            });
            Services services = process.group().get(Services.class);
            services.replicate(Notebook.class, "notes", new NotesObject("", "") {
                        @Override
                        public CompletableFuture<Place> add(String note) {
                            once("call", note);
                            return super.add(note);
                        }
                    })
                    .active();
            this.notebook = services.proxy(Notebook.class, "notes");
            write();
            read();
        }

        private long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(process.nowNanos());
        }

        /** Each row's value is the time at which it was submitted. */
        private void write() {
            if (nowMillis() < 2_000) {
                process.after(100, this::write);
                byte[] now =
                        ByteBuffer.allocate(Long.BYTES).putLong(nowMillis()).array();
                Key key = Key.of(process.name() + nowMillis());
                database.create("t");
                database.submit(Transaction.builder()
                        .put("t", key, now, Duration.ofMillis(LIFE_MILLIS))
                        .build());
                memory.create(key.toString(), 8);
                notebook.add(key.toString());
                control.submit(Change.of("any", ""));
                process.group().submit(ByteBuffer.wrap(now));
            }
        }

        private void read() {
            process.after(2, this::read);
            see("revision", database.revision(), 0);
            see("memory", memory.regions().size(), 0);
            see("history", control.history().head().count(), 0);
        }

        private void once(String what, Object effect) {
            see(what, 1, 0);
            if (!effects.add(effect)) {
                violations.add("a " + what + " is repeated");
            }
        }

        private void see(String what, long value, long minStep) {
            if (value < seen.getOrDefault(what, 0L) + minStep) {
                violations.add("the " + what + " goes back");
            } else if (value > 0) {
                seen.put(what, value);
            }
        }

        @Override
        public void onMessage(Message message) {
            see("message", message.receipt().index(), 1);
        }

        @Override
        public void changed(long revision, List<RowEvent> events) {
            see("event", revision, 1);
            for (RowEvent event : events) {
                if (event.kind() == RowEvent.Kind.EXPIRED) {
                    long lateMillis =
                            nowMillis() - event.previous().orElseThrow().number() - LIFE_MILLIS;
                    // Check only the first expiry for lateness. Later rows may not have been written until the outage
                    // ended.
                    if (lateMillis < 0 || lateMillis > TOLERANCE_MILLIS && !seen.containsKey("expiry")) {
                        violations.add("a row expires " + (lateMillis < 0 ? "early" : "late"));
                    }
                    see("expiry", revision, 0);
                }
            }
        }

        @Override
        public void compacted(long after, long to) {
            violations.add("a watch has a gap");
        }
    }

    /**
     * Returns the database model with exact clocks, or with the given flaw. The simulated clocks differ by up to a
     * second, which would let rows expire that much too early.
     */
    private static ModelFactory database(Flaw flaw, LongSupplier nanos) {
        return new WrappedFactory(new DatabaseFactory()) {
            @Override
            public Model create(Settings settings, Group group) {
                Model model = wrapped.create(settings, group);
                return withMachine(model, context -> switch (flaw) {
                    case NONE -> model.machine(withClocks(context, nanos));
                    case CLOCKS_STAND_STILL -> model.machine(withClocks(context, () -> 0));
                    case CLOCKS_RUN_FAST -> model.machine(withClocks(context, () -> 2 * nanos.getAsLong()));
                    case SHOWS_THE_REPLAY -> showsReplay(model.machine(context), group.self());
                });
            }
        };
    }

    private static StateMachineContext withClocks(StateMachineContext context, LongSupplier nanos) {
        return (StateMachineContext) Proxy.newProxyInstance(
                OutageTest.class.getClassLoader(),
                new Class<?>[] {StateMachineContext.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "nanoTime" -> nanos.getAsLong();
                    case "wallClockMillis" -> TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
                    default -> method.invoke(context, arguments);
                });
    }

    /**
     * Plants a bug that makes a log replay visible to clients. An excluded member cannot take over this state machine's
     * state, so it replays its log. During the replay, the state machine is told that it is a member of every view.
     */
    private static StateMachine showsReplay(StateMachine machine, MemberId id) {
        return (StateMachine) Proxy.newProxyInstance(
                OutageTest.class.getClassLoader(), new Class<?>[] {StateMachine.class}, (self, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof View view && !view.contains(id)) {
                        List<Member> members = new ArrayList<>(view.members());
                        members.add(new Member(view.nextOrdinal(), id, Map.of(), Map.of()));
                        arguments[0] = new View(
                                view.timeline(),
                                view.number(),
                                view.index(),
                                view.policy(),
                                view.quorumOf(),
                                view.nextOrdinal() + 1,
                                members);
                    }
                    return method.getName().equals("isComplete") ? false : method.invoke(machine, arguments);
                });
    }
}
