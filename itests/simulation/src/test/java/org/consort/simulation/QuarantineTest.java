package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;

/** Three durable nodes lose power, and the founder starts first. */
class QuarantineTest {

    private static final int TABLES = 20;

    /** What a node with an intact disk has in the end. */
    private record Ending(boolean hasAll, boolean reportsQuarantine) {}

    @Test
    void an_intact_log_is_served_or_quarantined() {
        Set<Ending> endings = endings(Fault.DiskFate.ZEROED, Seeds.scaled(100, 20));

        assertEquals(Set.of(new Ending(true, false), new Ending(false, true)), endings);
    }

    @Test
    void nothing_is_quarantined_if_all_disks_are_intact() {
        assertEquals(Set.of(new Ending(true, false)), endings(Fault.DiskFate.KEPT, Seeds.scaled(20)));
    }

    private static Set<Ending> endings(Fault.DiskFate fate, int seeds) {
        return LongStream.rangeClosed(1, seeds)
                .boxed()
                .flatMap(seed -> run(seed, fate).stream())
                .collect(Collectors.toSet());
    }

    private static List<Ending> run(long seed, Fault.DiskFate fate) {
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(new QuorumFactory()),
                List.of(new DatabaseFactory()),
                Map.of("quorum.storage", "durable"),
                Optional.of(left -> true),
                true);
        Schedule schedule = Schedule.quiet(seed, 3)
                .load(new Schedule.Load(7_000, 500_000, 100, 1))
                .faults(
                        new Schedule.Timed(1_500, new Fault.Kill("a", true, fate, 100)),
                        new Schedule.Timed(1_500, new Fault.Kill("b", true, Fault.DiskFate.KEPT, 1_500)),
                        new Schedule.Timed(1_500, new Fault.Kill("c", true, Fault.DiskFate.KEPT, 1_500)));
        List<Ending> endings = new ArrayList<>();
        Set<String> started = new HashSet<>();
        // The simulator's own checkers rightly report the loss, which a quarantine does not prevent.
        ClusterSim.runOnce(plan, schedule, Trace.none(), process -> {
            Database database = process.group().get(Database.class);
            if (started.add(process.name())) {
                process.after(
                        900,
                        () -> IntStream.range(0, TABLES).mapToObj(i -> "t" + i).forEach(table -> {
                            var unused = database.create(table);
                        }));
            } else if (!process.name().equals("a")) {
                process.after(
                        3_500,
                        () -> endings.add(new Ending(
                                database.tables().size() == TABLES,
                                process.group().stateDetail().contains("CONSORT-H414"))));
            }
        });
        assertEquals(2, endings.size(), "seed " + seed);
        return endings;
    }
}
