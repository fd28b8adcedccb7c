package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.View;
import org.consort.VoterId;
import org.consort.control.machine.ControlFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.spi.MemoryShare;
import org.consort.spi.Settings;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;

/**
 * A scripted scenario for a durable group. It runs in virtual time, under a constant load and with all of the
 * simulator's checkers.
 */
final class DurableScenario implements Application {
    static final ClusterSim.Plan PLAN = new ClusterSim.Plan(
            List.of(new QuorumFactory()),
            List.of(),
            Map.of("storage.log.bytes", "4096", "storage.segment.bytes", "4096"),
            Optional.of(left -> false),
            true);

    private static final long STEP_MILLIS = 700;
    private static final long RECOVERY_MILLIS = 2_500;

    private record Step(long atMillis, String node, Consumer<Group> action) {}

    final Schedule schedule;

    /** The nodes that start with a quarter of the usual heap. */
    final Set<String> smallNodes = new HashSet<>();

    /** The nodes that are configured with the transport {@code tls} from their next start on. */
    final Set<String> tlsNodes = new HashSet<>();

    /** The outcomes of the requests so far to force the group to continue. */
    final List<Outcome<?>> forced = new ArrayList<>();

    private final List<Schedule.Timed> faults = new ArrayList<>();
    private List<ModelFactory> models = List.of();
    private final List<Step> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Process> processes = new TreeMap<>();
    private long nowMillis = 100;
    private ClusterSim.Plan plan = PLAN;
    private long gapMicros = 60_000;
    private long heapBytes = MemoryShare.NOMINAL_HEAP_BYTES;

    DurableScenario(long seed, int size) {
        schedule = Schedule.quiet(seed, size)
                .policy(seed % 2 == 0 ? View.Policy.STATIC : View.Policy.MAJORITY)
                .settings(Map.of("storage", "durable", "election.timeout.ms", "150"));
    }

    DurableScenario pause(long millis) {
        nowMillis += millis;
        return this;
    }

    DurableScenario then(Fault fault, long pauseMillis) {
        faults.add(Schedule.at(nowMillis, fault));
        return pause(pauseMillis);
    }

    DurableScenario then(Fault fault) {
        return then(fault, STEP_MILLIS);
    }

    DurableScenario kill(String node) {
        return then(new Fault.Kill(node, true, Fault.DiskFate.KEPT, -1));
    }

    DurableScenario start(String node) {
        return then(new Fault.Join(node));
    }

    DurableScenario serves(String node) {
        return pause(RECOVERY_MILLIS)
                .expect(
                        node,
                        "a receipt",
                        group -> group.submit(ByteBuffer.allocate(1)),
                        Outcome.Done.class::isInstance);
    }

    /** Expects that a client that keeps retrying gets a receipt within this time. */
    DurableScenario servesWithin(String node, long millis) {
        return expect(
                node,
                "a receipt within " + millis + " ms",
                millis,
                group -> submitUntilDone(processes.get(node), new CompletableFuture<>()),
                Outcome::isDone);
    }

    private static CompletableFuture<?> submitUntilDone(Process process, CompletableFuture<Object> done) {
        Outcome.of(process.group().submit(ByteBuffer.allocate(1))).thenAccept(outcome -> {
            if (outcome.isDone()) {
                done.complete(outcome);
            } else {
                process.after(20, () -> submitUntilDone(process, done));
            }
        });
        return done;
    }

    /** Appends a step to the scenario that runs the assertions at the given node. */
    DurableScenario check(String node, Consumer<Process> assertions) {
        steps.add(new Step(nowMillis, node, group -> assertions.accept(processes.get(node))));
        return pause(10);
    }

    DurableScenario withSetting(String key, String value) {
        plan = plan.with(Map.of(key, value));
        return this;
    }

    DurableScenario withExtraTransport(String name) {
        plan = plan.withExtraTransport(name);
        return this;
    }

    /** Adds a model that reports a state of this many bytes. */
    DurableScenario withStateOf(long bytes) {
        ModelFactory large = new WrappedFactory(new ControlFactory()) {
            @Override
            public Model create(Settings settings, Group group) {
                Model model = wrapped.create(settings, group);
                return withMachine(model, context -> {
                    context.memory().reportState(bytes);
                    return model.machine(withoutBudget(context));
                });
            }
        };
        models = List.of(large);
        return this;
    }

    /** Keeps a state machine from reporting the true size of its state. */
    private static StateMachineContext withoutBudget(StateMachineContext context) {
        return (StateMachineContext) Proxy.newProxyInstance(
                StateMachineContext.class.getClassLoader(),
                new Class<?>[] {StateMachineContext.class},
                (self, method, arguments) -> {
                    try {
                        return method.getName().equals("memory")
                                ? MemoryBudget.NOMINAL
                                : method.invoke(context, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public List<ModelFactory> models(String node) {
        return models;
    }

    DurableScenario withHeap(long bytes) {
        heapBytes = bytes;
        return this;
    }

    DurableScenario withLoadEvery(long millis) {
        gapMicros = millis * 1_000;
        return this;
    }

    DurableScenario doesNotServe(String node) {
        return pause(STEP_MILLIS)
                .expect(
                        node,
                        "no receipt",
                        group -> group.submit(ByteBuffer.allocate(1)),
                        outcome -> !(outcome instanceof Outcome.Done));
    }

    DurableScenario changes(String node, String remove, String add) {
        return expect(
                node,
                "other voters",
                group -> group.admin().changeVoters(names(remove), names(add)),
                Outcome.Done.class::isInstance);
    }

    DurableScenario isRefused(String node, String remove, String add, String why) {
        return expect(
                node,
                why,
                group -> group.admin().changeVoters(names(remove), names(add)),
                outcome -> outcome instanceof Outcome.NotExecuted
                        && outcome.toString().contains(why));
    }

    DurableScenario hasVoters(String node, String voters) {
        return has(
                node,
                status -> status.voters().stream()
                        .map(VoterId::name)
                        .collect(Collectors.toSet())
                        .equals(names(voters)));
    }

    DurableScenario has(String node, Predicate<Group.Status> isRight) {
        return expect(
                node,
                "another status",
                group -> CompletableFuture.completedFuture(group.status()),
                outcome -> isRight.test((Group.Status) outcome.orThrow()));
    }

    private static Set<String> names(String text) {
        return text.isEmpty() ? Set.of() : Set.of(text.split(" "));
    }

    DurableScenario expect(
            String node, String what, Function<Group, CompletableFuture<?>> request, Predicate<Outcome<?>> isRight) {
        return expect(node, what, STEP_MILLIS, request, isRight);
    }

    private DurableScenario expect(
            String node,
            String what,
            long millis,
            Function<Group, CompletableFuture<?>> request,
            Predicate<Outcome<?>> isRight) {
        AtomicReference<Outcome<?>> outcome = new AtomicReference<>(new Outcome.Unknown<>("no answer"));
        steps.add(new Step(
                nowMillis, node, group -> Outcome.of(request.apply(group)).thenAccept(outcome::set)));
        long dueMillis = pause(millis).nowMillis;
        steps.add(new Step(dueMillis, node, group -> {
            if (!isRight.test(outcome.get())) {
                problems.add("at " + dueMillis + " ms, " + node + " expected " + what + ", but got " + outcome + ". "
                        + group.stateDetail());
            }
        }));
        return pause(10);
    }

    @Override
    public boolean changesVoters() {
        return true;
    }

    @Override
    public void forced(Outcome<?> outcome) {
        forced.add(outcome);
    }

    @Override
    public GroupSettings settings(String node, GroupSettings planned) {
        return tlsNodes.contains(node) ? planned.transport("tls").seeds("tls-a", "tls-b", "tls-c") : planned;
    }

    @Override
    public long heapBytes(String node) {
        return heapBytes / (smallNodes.contains(node) ? 4 : 1);
    }

    @Override
    public void started(Process process) {
        processes.put(process.name(), process);
    }

    @Override
    public void bootstrapped(VirtualClock clock) {
        for (Step step : List.copyOf(steps)) {
            clock.after(step.atMillis() * VirtualClock.MILLI, () -> {
                Process process = Objects.requireNonNull(processes.get(step.node()));
                process.after(0, () -> {
                    steps.remove(step);
                    step.action().accept(process.group());
                });
            });
        }
    }

    void run() {
        Schedule whole =
                schedule.load(new Schedule.Load(nowMillis, gapMicros, 600, 1)).withExtraFaults(faults);
        SimResult result = ClusterSim.runOnce(plan, whole, Trace.none(), this);
        assertEquals(List.of(), problems, "seed " + schedule.seed());
        result.orThrow("seed " + schedule.seed());
        assertEquals(List.of(), steps, "steps that did not run");
    }
}
