package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.CommitRule;
import org.consort.control.Decision;
import org.consort.control.History;
import org.consort.control.Result;
import org.consort.control.Target;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Interleaves all kinds of events at random: members applying the log at different speeds, handler executions, partial
 * and repeated vote tallies, crashes, joins, registering and closing of handlers, checkpoints and timers.
 * {@link TestLog} checks after each step that members have the same state at the same log position.
 *
 * <p>Replay one failing schedule with {@code -Dconsort.seed=N}; run more with {@code -Dconsort.scale=N}.
 */
class InterleavingsTest {

    private static final int STEPS = 400;
    private static final Checkpoints.Sizes SMALL = new Checkpoints.Sizes(2000, 4000, 16);

    @Test
    void members_stay_consistent_under_random_interleavings_of_events() {
        Long one = Long.getLong("consort.seed");
        LongStream seeds = one != null ? LongStream.of(one) : Seeds.fixedAndFresh("interleavings", 60, 60);
        seeds.forEach(seed -> {
            try {
                new Schedules(seed, false).run();
                new Schedules(seed, true).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("replay with -Dconsort.seed=" + seed, e);
            }
        });
    }

    /**
     * Replays a schedule that leaves changes which only a timeout can decide, and that ends before any member has
     * applied those changes.
     */
    @Test
    void changes_expire_if_their_submitters_and_their_decision_function_are_gone() {
        new Schedules(985994088, false).run();
    }

    /** One random schedule of events, determined entirely by the seed. */
    private static final class Schedules {

        private final Random random;
        private final TestLog log;
        private final Map<CompletableFuture<Outcome<Decision>>, TestMember> calls = new LinkedHashMap<>();
        private final List<TestMember> former = new ArrayList<>();
        private final Set<Recorder> closed = new HashSet<>();
        private final Map<CompletableFuture<Outcome<Decision>>, Change> changes = new LinkedHashMap<>();
        private final boolean closesHandlers;
        private int joined;
        private int submitted;

        private Schedules(long seed, boolean closesHandlers) {
            this.closesHandlers = closesHandlers;
            random = new Random(seed);
            log = TestLog.of(closesHandlers ? SMALL : Checkpoints.Sizes.DEFAULT, "a", "b", "c", "d");
            log.members.values().forEach(Recorder::registerAll);
            log.members.values().forEach(TestMember::step);
            log.get("b")
                    .control()
                    .register("most", r -> DecisionArithmetic.count(r, Result.Kind.SUCCEEDED) > r.size() / 2);
        }

        private void run() {
            for (int i = 0; i < STEPS; i++) {
                act(random.nextInt(100));
                if (closesHandlers) {
                    closeOrRegister();
                    // A checkpoint takes several rounds through the log.
                    for (int more = 0; more < 12; more++) {
                        advance(any());
                    }
                    take(log.submissions);
                }
            }
            for (TestMember member : log.members.values()) {
                List.copyOf(member.handlers.keySet()).stream()
                        .filter(type -> closed.contains(member.handler(type)))
                        .forEach(type -> Recorder.register(member, type));
            }
            finish();
            agree();
        }

        private void closeOrRegister() {
            TestMember member = any();
            String type = List.copyOf(member.handlers.keySet()).get(random.nextInt(4));
            if (random.nextInt(8) > 0) {
                return;
            }
            if (closed.add(member.handler(type))) {
                member.handler(type).registration.close();
            }
            if (random.nextBoolean()) {
                Recorder.register(member, type);
            }
        }

        private void act(int dice) {
            if (dice < 12) {
                submit();
            } else if (dice < 22) {
                take(log.submissions);
            } else if (dice < 34) {
                tallySome();
            } else if (dice < 35) {
                crashOne();
            } else if (dice < 36) {
                excludeOne();
            } else if (dice < 38) {
                joinOne();
            } else if (dice < 39) {
                any().fireTimers();
            } else if (dice < 42 && !former.isEmpty()) {
                // A worker task of an old incarnation may still run long after the next incarnation has started.
                take(former.get(random.nextInt(former.size())).work());
            } else {
                advance(any());
            }
        }

        private void submit() {
            String[] types = {Recorder.LEDGER, Recorder.CELLS, Recorder.LOOSE, Recorder.LINES};
            String argument = (char) ('k' + random.nextInt(3)) + "=" + submitted++;
            if (random.nextInt(4) == 0) {
                argument += " fail@" + (char) ('a' + random.nextInt(6));
            }
            Change change =
                    Change.of(types[random.nextInt(4)], argument).at(target()).decidedBy(rule());
            TestMember from = any();
            if (closed.contains(from.handler(change.type()))) {
                return;
            }
            CompletableFuture<Outcome<Decision>> call =
                    Outcome.of(from.control().submit(change));
            if (!from.entered) {
                Outcome.NotExecuted<?> rejected = assertInstanceOf(Outcome.NotExecuted.class, call.join());
                assertEquals(Outcome.Reason.NOT_A_MEMBER, rejected.reason());
                return;
            }
            calls.put(call, from);
            changes.put(call, change);
            if (random.nextInt(30) == 0) {
                calls.put(Outcome.of(from.control().compareHeads()), from);
            }
        }

        private Target target() {
            return switch (random.nextInt(4)) {
                case 0 -> Target.members("" + (char) ('a' + random.nextInt(6)));
                case 1 -> Target.members("b", "c");
                case 2 -> Target.where(random.nextBoolean() ? "role=worker" : "not name=a");
                default -> Target.all();
            };
        }

        private CommitRule rule() {
            return List.of(
                            CommitRule.all(),
                            CommitRule.majority(),
                            CommitRule.any(),
                            CommitRule.atLeast(2),
                            CommitRule.named("most"))
                    .get(random.nextInt(5));
        }

        private void advance(TestMember member) {
            switch (random.nextInt(4)) {
                case 0 -> take(member.work());
                case 1 -> take(member.callbacks());
                case 2 -> {
                    // Tasks on the group's thread always run in FIFO order.
                    if (!member.tasks().isEmpty()) {
                        member.tasks().remove(0).run();
                    }
                }
                default -> {
                    if (member.position < log.events.size()) {
                        member.step();
                    }
                }
            }
        }

        private void tallySome() {
            List<Long> voteIds = new ArrayList<>(log.answers.keySet());
            if (voteIds.isEmpty()) {
                return;
            }
            long voteId = voteIds.get(random.nextInt(voteIds.size()));
            Map<Integer, ByteBuffer> all = log.answers.getOrDefault(voteId, Map.of());
            Map<Integer, ByteBuffer> some = new TreeMap<>(all);
            some.keySet().removeIf(o -> random.nextInt(3) == 0);
            log.tally(voteId, some);
            // Sometimes keep the tallied answers, so that they are written to the log a second time.
            if (random.nextInt(3) > 0) {
                all.keySet().removeAll(some.keySet());
            }
            if (all.isEmpty()) {
                log.answers.remove(voteId);
            }
        }

        private void crashOne() {
            if (log.members.size() > 2) {
                TestMember victim = any();
                log.crash(victim.self().name());
                if (closesHandlers) {
                    // Simulate a graceful leave, in which the member's handlers must commit or roll back their prepared
                    // changes.
                    victim.stop();
                    former.add(victim);
                    closed.addAll(victim.handlers.values());
                }
                calls.values().removeIf(m -> m == victim);
                log.answers.values().forEach(a -> a.remove(victim.member.ordinal()));
            }
        }

        /** Excludes a live member. Its node rejoins as a new incarnation and keeps its handlers. */
        private void excludeOne() {
            if (log.members.size() > 2) {
                TestMember victim = any();
                TestMember next = log.exclude(victim.self().name());
                former.add(victim);
                log.answers.values().forEach(a -> a.remove(victim.member.ordinal()));
                log.admit(next, any());
            }
        }

        private void joinOne() {
            if (log.members.size() < 6) {
                // Node names are reused on purpose: a new incarnation of a node counts as a different member.
                String name = "" + (char) ('a' + joined++ % 6);
                if (!log.members.containsKey(name)) {
                    Recorder.registerAll(log.join(name, any()));
                }
            }
        }

        private void finish() {
            settle();
            for (int i = 0; i < 100 && isOpen(); i++) {
                log.members.values().forEach(TestMember::fireTimers);
                settle();
            }
            assertFalse(isOpen(), "a change or a call is still open, although all timers have fired");
        }

        private void settle() {
            do {
                former.forEach(TestMember::settle);
                log.settle();
            } while (former.stream().anyMatch(TestMember::isBusy));
        }

        /**
         * Returns true if a call is incomplete or any member has an undecided change. This includes changes from
         * members that have left, which must be decided too. A member sees all such changes only after it has applied
         * the whole log.
         */
        private boolean isOpen() {
            return calls.keySet().stream().anyMatch(c -> !c.isDone())
                    || log.members.values().stream()
                            .anyMatch(m ->
                                    !m.machine.save(List.of()).readPending().isEmpty());
        }

        private void agree() {
            calls.forEach((call, from) -> {
                assertTrue(call.isDone(), "a call at " + from.self() + " never ended");
                if (closesHandlers && call.join() instanceof Outcome.NotExecuted<?> refusal) {
                    assertEquals(Outcome.Reason.BUSY, refusal.reason());
                } else if (!from.isOver()) {
                    assertInstanceOf(Outcome.Done.class, call.join());
                }
                if (call.join() instanceof Outcome.Done<Decision> decided) {
                    noneDiverged(decided.value());
                }
            });
            TestMember first = log.members.values().iterator().next();
            for (TestMember member : log.members.values()) {
                History mine = member.control().history();
                assertEquals(
                        first.control().history().head(),
                        mine.head(),
                        "heads of " + first.self() + " and " + member.self());
                assertInstanceOf(
                        History.Comparison.Same.class,
                        mine.compare(first.control().history()));
                assertEquals(0, member.control().statistics().number("control.handler.failures"));
                assertEquals(0, member.statistics().number("control.malformed"));
                sameState(first, member);
            }
            closed.forEach(Schedules::endedEachChangeOnce);
            changes.forEach((call, change) -> {
                if (call.isDone() && !(call.join() instanceof Outcome.Unknown)) {
                    boolean isCommitted = call.join() instanceof Outcome.Done<Decision> done
                            && done.value().committed();
                    String text = Recorder.text(change.argument());
                    assertEquals(
                            isCommitted ? 1 : 0,
                            Collections.frequency(first.handler(change.type()).committed, text),
                            text);
                }
            });
        }

        /**
         * Asserts that no target has diverged. Divergence would mean that conflicting changes overlapped, or that a
         * joiner received a wrong state.
         */
        private static void noneDiverged(Decision decision) {
            assertEquals(0, DecisionArithmetic.count(decision.results(), Result.Kind.DIVERGED), decision.toString());
        }

        private void sameState(TestMember a, TestMember b) {
            for (String type : List.of(Recorder.LEDGER, Recorder.LOOSE, Recorder.LINES)) {
                assertEquals(a.handler(type).committed, b.handler(type).committed, type);
            }
            // Changes that don't conflict may be committed in any order.
            assertEquals(
                    a.handler(Recorder.CELLS).committed.stream().sorted().toList(),
                    b.handler(Recorder.CELLS).committed.stream().sorted().toList());
            b.handlers.values().forEach(Schedules::endedEachChangeOnce);
        }

        private static void endedEachChangeOnce(Recorder handler) {
            assertEquals(0, handler.overlaps, "conflicting changes prepared at the same time");
            assertEquals(0, handler.unpaired, "rolled back twice, or too late");
            assertEquals(Map.of(), handler.prepared, "prepared and neither committed nor rolled back");
        }

        private TestMember any() {
            List<TestMember> all = new ArrayList<>(log.members.values());
            return all.get(random.nextInt(all.size()));
        }

        private void take(List<Runnable> queue) {
            if (!queue.isEmpty()) {
                queue.remove(queue == log.submissions ? 0 : random.nextInt(queue.size()))
                        .run();
            }
        }
    }
}
