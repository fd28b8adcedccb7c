package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.testkit.sim.Application.Process;
import org.consort.testkit.sim.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stack change that keeps the durable protocol continues the log on disk, and writes no snapshot. */
class DurableStackChangeTest {
    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");
    private static final long FOREVER = 3_600_000;

    enum Change {
        SETTING(new Fault.ChangeStack("b", DURABLE.with("window.bytes", "65536"))),
        TRANSPORT(new Fault.ChangeStack("b", DURABLE.over(TransportMigrationSchedules.OTHER))),
        BUNDLE(new Fault.Replace("b", Fault.Part.PROTOCOL, 20));

        @SuppressWarnings("ImmutableEnumChecker") // Faults are records, and therefore immutable.
        final Fault fault;

        Change(Fault fault) {
            this.fault = fault;
        }
    }

    private final List<String> snapshotsBefore = new ArrayList<>();

    private DurableScenario withLogLimit(long bytes) {
        return new DurableScenario(1, 3)
                .withExtraTransport(TransportMigrationSchedules.OTHER)
                .withSetting("storage.log.bytes", String.valueOf(bytes))
                .pause(200)
                .check("b", process -> snapshotsBefore.addAll(RestartTest.snapshots(process)));
    }

    private DurableScenario withoutCompaction() {
        return withLogLimit(100_000_000);
    }

    private void assertSameSnapshotInEpoch(long epoch, Process process) {
        assertEquals(epoch, process.group().epoch());
        assertEquals(snapshotsBefore, RestartTest.snapshots(process));
    }

    @ParameterizedTest
    @EnumSource
    void stack_change_does_not_wait_for_a_snapshot_and_survives_a_power_cut(Change change) {
        DurableScenario scenario = withoutCompaction();
        for (String node : List.of("a", "b", "c")) {
            scenario.then(new Fault.SnapshotsSlow(node, 60_000, 1_500), 1);
        }
        scenario.then(change.fault, 100)
                .servesWithin("b", 400)
                .pause(1_000)
                .then(new Fault.KillAll(true, 50))
                .servesWithin("b", 1_500)
                .check("b", process -> assertSameSnapshotInEpoch(2, process))
                .run();
    }

    @Test
    void a_restart_replays_several_epochs_from_one_snapshot() {
        DurableScenario scenario = withoutCompaction();
        for (Change change : Change.values()) {
            scenario.then(change.fault);
        }
        scenario.then(new Fault.KillAll(true, 50))
                .servesWithin("b", 1_500)
                .check("b", process -> assertSameSnapshotInEpoch(4, process))
                .run();
    }

    @Test
    void member_excluded_after_a_stack_change_keeps_its_state_and_rejoins_by_incremental_transfer() {
        withoutCompaction()
                .then(Change.SETTING.fault)
                .then(new Fault.Split(Set.of("b"), 700), 1_500)
                .servesWithin("b", 1_000)
                .check(
                        "b",
                        process ->
                                assertEquals(1, process.group().statistics().number("transfers.incremental.received")))
                .run();
    }

    @Test
    void voter_that_was_down_during_the_switch_to_tls_rejoins_once_it_is_configured_with_tls() {
        DurableScenario scenario = withoutCompaction().withExtraTransport("tls");
        scenario.kill("c")
                .then(new Fault.ChangeStack("b", DURABLE.over("tls")))
                .check("b", process -> scenario.tlsNodes.add("c"))
                .start("c")
                .serves("c")
                .run();
    }

    @Test
    void voter_configured_with_tls_reports_why_it_does_not_join_a_group_without_tls() {
        DurableScenario scenario = withoutCompaction().withExtraTransport("tls");
        scenario.kill("c")
                .check("b", process -> scenario.tlsNodes.add("c"))
                .start("c")
                .pause(3_000)
                .expect(
                        "c",
                        "the reason",
                        group -> group.submit(ByteBuffer.allocate(1)),
                        outcome -> outcome.toString().contains("transport 'sim' has no TLS"))
                .kill("c")
                .check("b", process -> scenario.tlsNodes.clear())
                .start("c")
                .serves("c")
                .run();
    }

    @Test
    void a_log_that_spans_epochs_is_still_compacted() {
        withLogLimit(65_536)
                .then(Change.BUNDLE.fault)
                .check("b", process -> assertSameSnapshotInEpoch(2, process))
                .expect("b", "a receipt", group -> group.submit(ByteBuffer.allocate(70_000)), Outcome::isDone)
                .check("b", process -> assertNotEquals(snapshotsBefore, RestartTest.snapshots(process)))
                .then(new Fault.KillAll(true, 50))
                .servesWithin("b", 1_500)
                .run();
    }

    @Test
    void the_next_epoch_does_not_wait_for_a_follower_whose_disk_was_full_at_the_change() {
        withoutCompaction()
                .then(new Fault.DiskFull("c", FOREVER), 100)
                .expect("b", "another stack", group -> group.admin().changeStack(DURABLE), Outcome::isDone)
                .servesWithin("b", 500)
                .check("b", process -> assertEquals(2, process.group().epoch()))
                .run();
    }
}
