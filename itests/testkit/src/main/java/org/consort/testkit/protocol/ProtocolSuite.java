package org.consort.testkit.protocol;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.ByContact;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.SurvivalPolicy;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** The common base class of the test classes that make up the protocol contract. */
abstract class ProtocolSuite {

    private static final String IN_A_REACTOR =
            " (one module of several: with -pl MODULE -am -Dsurefire.failIfNoSpecifiedTests=false)";

    /** The extra time that a run in real time gets to reach an expected state, because the machine may be busy. */
    private static final long REAL_TIME_SLACK_NANOS = 20_000 * VirtualClock.MILLI;

    /**
     * The name of the running test. It is thread-local because real-time tests mostly wait, so JUnit may be configured
     * to run several in parallel.
     */
    private final ThreadLocal<String> running = ThreadLocal.withInitial(() -> "");

    private final Map<String, String> skipped = new ConcurrentSkipListMap<>();

    /** Returns the factory of the protocol under test. */
    protected abstract ProtocolFactory factory();

    /**
     * Generates random protocol settings for a schedule. They must be valid for the given number of members and policy.
     * By default, returns no settings.
     */
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        return Map.of();
    }

    /**
     * Returns the failures that the protocol must survive. By default, it must survive successive and simultaneous
     * crashes, down to a single member.
     */
    protected SurvivalPolicy survival() {
        return new ByContact();
    }

    /**
     * Returns the policies that the protocol supports. A random schedule with any other policy runs under the majority
     * policy instead.
     */
    protected Set<View.Policy> policies() {
        return Set.of(View.Policy.values());
    }

    TestedProtocol protocol() {
        return new TestedProtocol(factory(), survival());
    }

    @BeforeEach
    final void remember(TestInfo test) {
        running.set(test.getTestMethod().map(Method::getName).orElse(""));
    }

    /**
     * Prepares a real-time protocol's engine in advance, as the host does, so that no test has to wait while the engine
     * loads its classes.
     */
    @BeforeAll
    final void prepareEngine() {
        if (isRealTime()) {
            new LoneMachine(factory(), 1).close();
        }
    }

    @AfterAll
    final void listSkippedClauses() {
        skipped.forEach(
                (clause, why) -> System.out.println(getClass().getSimpleName() + " skips " + clause + ": " + why));
    }

    boolean isRealTime() {
        return !factory().isDeterministic();
    }

    /** Skips the current test for a protocol that is not deterministic. */
    void skipInRealTime(String why) {
        if (isRealTime()) {
            skipped.put(running.get(), why);
            Assumptions.abort("the protocol is not deterministic: " + why);
        }
    }

    /**
     * Runs a hand-written schedule and asserts that it violates no property. A failure is reproduced by rerunning the
     * test, not by replaying a seed.
     */
    SimResult pass(Schedule schedule) {
        SimResult result = ProtocolSim.run(protocol(), schedule);
        result.orThrow(rerunCommand());
        return result;
    }

    SimResult pass(ProtocolSim sim) {
        SimResult result = sim.result();
        result.orThrow(rerunCommand());
        return result;
    }

    /** The command that runs the current test again, also in a build of several modules with {@code -pl MODULE -am}. */
    String rerunCommand() {
        return "mvn test -Dtest=" + getClass().getSimpleName() + "#" + running.get() + IN_A_REACTOR;
    }

    String replayCommand(long seed) {
        return "mvn test -Dtest=" + getClass().getSimpleName() + "#replays_a_seed -Dconsort.seed=" + seed
                + IN_A_REACTOR;
    }

    ProtocolSim started(Schedule schedule) {
        ProtocolSim sim = new ProtocolSim(protocol(), schedule, Trace.last(80));
        sim.start();
        return sim;
    }

    static void run(ProtocolSim sim, long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }

    /**
     * Runs the simulation for the given time, and then asserts a condition. In real time, the time limit is extended
     * generously, and the run ends as soon as the condition holds.
     */
    static void expectWithin(ProtocolSim sim, long millis, String what, BooleanSupplier condition) {
        if (sim.isRealTime()) {
            sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI + REAL_TIME_SLACK_NANOS, condition);
        } else {
            run(sim, millis);
        }
        if (!condition.getAsBoolean()) {
            // Computing the result also closes the protocol instances, and may reveal a violation that explains the
            // failure.
            SimResult result = sim.result();
            throw new AssertionError(
                    "expected " + what + result.violation().map("; "::concat).orElse("") + "\n  last events:\n    "
                            + String.join("\n    ", result.trace()));
        }
    }

    static void expectViewWithin(ProtocolSim sim, long millis, String member, int size) {
        expectWithin(
                sim,
                millis,
                "a view of " + size + " at " + member,
                () -> sim.view(member).filter(view -> view.size() == size).isPresent());
    }

    static Schedule.Timed at(long millis, Fault fault) {
        return Schedule.at(millis, fault);
    }

    /** Returns a schedule without faults or load, so that only the test submits messages. */
    static Schedule silent(long seed, int members) {
        return Schedule.quiet(seed, members).load(new Schedule.Load(0, 0, 100, 1));
    }

    static List<Event.Delivered> deliveriesAt(SimResult result, String name) {
        return result.history().all(Event.Delivered.class).stream()
                .filter(d -> d.at().name().equals(name))
                .toList();
    }

    static Optional<View> lastView(SimResult result, String name) {
        return result.history().all(Event.Installed.class).stream()
                .filter(i -> i.at().name().equals(name))
                .map(Event.Installed::view)
                .reduce((first, second) -> second);
    }
}
