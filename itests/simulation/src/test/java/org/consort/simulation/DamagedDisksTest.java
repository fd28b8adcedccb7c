package org.consort.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consort.Group.Condition.Kind;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Fault.DiskFate;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three or five durable nodes lose power while they write. A minority of their disks is damaged, and they start in a
 * random order.
 *
 * <p>An acknowledged write must be served if intact disks of a majority of the voters hold it. If fewer hold it, the
 * damaged disks may outvote them, as in any Raft. A node that knows that the write is committed must then keep its log
 * and refuse to join the other nodes. Any other node that holds the write must save it before it is overwritten, and
 * issue a warning. The test searches the raw bytes of the disks to find out which nodes hold a write.
 */
class DamagedDisksTest {

    private static final long OUTAGE_MILLIS = 700;

    /** The time until a commit index is on disk: 100 ms plus two disk writes. */
    private static final long COMMIT_MILLIS = 120;

    private static final Pattern WRITE = Pattern.compile("write-[a-e]\\d{4}");
    private static final List<DiskFate> DAMAGE =
            List.of(DiskFate.TRUNCATED, DiskFate.ZEROED, DiskFate.FLIPPED, DiskFate.STALE, DiskFate.EMPTIED);

    private enum Ending {
        SERVED,
        SAVED,
        REFUSED
    }

    @FixedSeeds(100)
    void writes_on_an_intact_disk_are_served_or_preserved(Seeds.Chunk seeds) {
        seeds.forEach(DamagedDisksTest::run);
    }

    /** Regression test: recovery reused a Raft term that the damaged disk had lost. */
    @ParameterizedTest
    @ValueSource(longs = {263, 409})
    void writes_on_an_intact_disk_are_served_or_preserved_with_random_seeds_that_once_failed(long seed) {
        run(seed);
    }

    @Test
    @Tag("full")
    void random_runs_cover_writes_being_served_writes_being_saved_to_a_file_and_a_refusal_to_join() {
        Set<Ending> seen = EnumSet.noneOf(Ending.class);
        for (long seed = 1; seed <= 300 && seen.size() < Ending.values().length; seed++) {
            seen.add(run(seed));
        }
        assertEquals(EnumSet.allOf(Ending.class), seen);
    }

    static Ending run(long seed) {
        SeededRandom random = new SeededRandom(seed);
        List<String> nodes = new ArrayList<>(List.of("a", "b", "c", "d", "e").subList(0, random.chance(0.7) ? 3 : 5));
        Random shuffle = new Random(random.between(0, Integer.MAX_VALUE));
        Collections.shuffle(nodes, shuffle);
        Set<String> damaged = Set.copyOf(nodes.subList(0, (int) random.between(1, nodes.size() / 2)));
        Collections.shuffle(nodes, shuffle);
        Schedule schedule = Schedule.quiet(seed, nodes.size())
                .policy(View.Policy.STATIC)
                .settings(Map.of("storage", "durable", "election.timeout.ms", "150"))
                .load(new Schedule.Load(OUTAGE_MILLIS, 10_000_000, 10, 1))
                .withExtraFaults(faults(nodes, damaged, random));
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(new QuorumFactory()),
                List.of(new DatabaseFactory()),
                random.chance(0.5) ? Map.of() : Map.of("storage.log.bytes", "4096", "storage.segment.bytes", "4096"),
                Optional.of(left -> false),
                true);
        Writers writers = new Writers(damaged);
        return writers.check(ClusterSim.runOnce(plan, schedule, Trace.none(), writers));
    }

    private static List<Schedule.Timed> faults(List<String> startingOrder, Set<String> damaged, SeededRandom random) {
        List<Schedule.Timed> faults = new ArrayList<>();
        if (random.chance(0.3)) {
            // Change the stack, so that disks with stale contents and partitioned nodes may be in an earlier epoch.
            ProtocolStack other =
                    ProtocolStack.of("quorum").with("storage", "durable").with("election.timeout.ms", "160");
            faults.add(Schedule.at(random.between(0, OUTAGE_MILLIS), new Fault.ChangeStack("b", other)));
        }
        long restartMillis = 1;
        for (String node : startingOrder) {
            // The worst case is a node with an intact disk that lags behind and restarts early, so make that case more
            // likely.
            if (random.chance(
                    !damaged.contains(node) && 2 * startingOrder.indexOf(node) < startingOrder.size() ? 0.6 : 0.1)) {
                long cutMillis = random.between(1, 600) >> random.below(3);
                faults.add(Schedule.at(OUTAGE_MILLIS - cutMillis, new Fault.Split(Set.of(node), cutMillis + 1)));
            }
            faults.add(Schedule.at(random.between(0, OUTAGE_MILLIS - 1), new Fault.DiskImage(node)));
            DiskFate fate = damaged.contains(node) ? random.pick(DAMAGE) : DiskFate.KEPT;
            faults.add(Schedule.at(OUTAGE_MILLIS, new Fault.Kill(node, true, fate, -1)));
            faults.add(Schedule.at(OUTAGE_MILLIS + restartMillis, new Fault.Join(node)));
            restartMillis += random.between(0, 1_500) >> random.below(2);
        }
        return faults;
    }

    /** Each write creates a table, whose name can be found in the log and in snapshots. */
    private static final class Writers implements Application {

        private final Set<String> damaged;
        private final Set<String> acknowledged = new TreeSet<>();
        private final Map<String, Process> processes = new TreeMap<>();
        private final Map<String, Set<String>> held = new TreeMap<>();

        private final Set<String> committed = new TreeSet<>();
        private final Set<String> kept = new TreeSet<>();

        Writers(Set<String> damaged) {
            this.damaged = damaged;
        }

        @Override
        public void started(Process process) {
            if (processes.put(process.name(), process) == null) {
                write(process, 1_000);
            } else if (!damaged.contains(process.name())) {
                held.putIfAbsent(process.name(), writesIn(process, file -> !file.endsWith(".unfinished")));
            }
        }

        @Override
        public void bootstrapped(VirtualClock clock) {
            clock.after(
                    (OUTAGE_MILLIS - COMMIT_MILLIS) * VirtualClock.MILLI,
                    () -> processes.values().stream()
                            .filter(process -> !damaged.contains(process.name()))
                            .forEach(process -> committed.addAll(
                                    process.group().get(Database.class).tables().keySet())));
        }

        @Override
        public void movesLogAway(String node) {
            kept.addAll(writesIn(processes.get(node), file -> true));
        }

        private void write(Process process, int number) {
            String name = "write-" + process.name() + number;
            process.group().get(Database.class).create(name).thenRun(() -> acknowledged.add(name));
            process.after(40, () -> write(process, number + 1));
        }

        private static Set<String> writesIn(Process process, Predicate<String> files) {
            return process.files().entrySet().stream()
                    .filter(file -> files.test(file.getKey()))
                    .flatMap(file -> WRITE.matcher(new String(file.getValue(), ISO_8859_1))
                            .results())
                    .map(MatchResult::group)
                    .collect(Collectors.toSet());
        }

        /**
         * Checks the run and classifies its result. The simulator's own checkers assume undamaged disks, so the only
         * verdict used from them is that all nodes have settled with equal states.
         */
        Ending check(SimResult result) {
            String run = "seed " + result.schedule().seed() + ": ";
            List<Event.FinalState> nodes = result.history().all(Event.FinalState.class);
            assertEquals(
                    processes.size(),
                    nodes.stream()
                            .filter(node -> node.status() == Event.Status.SETTLED)
                            .count(),
                    () -> run + result.violation() + nodes.stream().findFirst());
            assertTrue(acknowledged.size() > 1, run + "hardly anything was written");
            Set<String> lost = new TreeSet<>(acknowledged);
            processes
                    .values()
                    .iterator()
                    .next()
                    .group()
                    .get(Database.class)
                    .tables()
                    .keySet()
                    .forEach(lost::remove);
            Set<String> saved = new TreeSet<>();
            for (Process process : processes.values()) {
                Set<String> marked = writesIn(process, file -> file.endsWith(".review"));
                assertTrue(
                        marked.isEmpty() || process.group().status().has(Kind.ENTRIES_OVERWRITTEN),
                        run + process.name() + " does not warn");
                saved.addAll(marked);
            }
            for (String write : lost) {
                long holders = held.values().stream()
                        .filter(writes -> writes.contains(write))
                        .count();
                assertTrue(2 * holders < processes.size(), run + write + " is not served, although a majority held it");
                assertTrue(
                        !committed.contains(write) || kept.contains(write),
                        run + write + " was committed on an intact disk, and its log is gone");
                assertTrue(
                        holders == 0 || kept.contains(write) || saved.contains(write),
                        run + write + " was on an intact disk, and is destroyed without a warning");
            }
            if (lost.stream().anyMatch(kept::contains)) {
                return Ending.REFUSED;
            }
            return lost.stream().anyMatch(saved::contains) ? Ending.SAVED : Ending.SERVED;
        }
    }
}
