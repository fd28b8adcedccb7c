package org.consort.containers.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests members on separate hosts whose network, power and processes fail while all members write. Each test starts and
 * ends with a complete group, so the next test reuses that group. After a test fails, the next test creates a new
 * group.
 */
@Tag("full")
class NetworkFaultsTest {

    /** The kind of failure: a process is killed with {@code kill -9}, or its machine loses power. */
    enum Failure {
        PROCESS,
        MACHINE
    }

    @TempDir
    private static Path data;

    /**
     * The duration of a network outage, long enough for members to be suspected. TCP retransmits 3 s after the outage
     * begins, so the members reach each other soon after it ends.
     */
    private static final Duration CUT = Duration.ofMillis(2900);

    private static Optional<MultiHostGroup> shared = Optional.empty();

    @RegisterExtension
    static final AfterEachCallback REMOVE_AFTER_FAILURE = context -> {
        if (context.getExecutionException().isPresent()) {
            remove();
        }
    };

    @AfterAll
    static void remove() throws Exception {
        if (shared.isPresent()) {
            shared.get().close();
            shared = Optional.empty();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1, MACHINE", "50, 1, PROCESS", "150, 2, MACHINE", "400, 3, PROCESS", "1000, 4, MACHINE"})
    @Tag("soak")
    void even_partition_heals_although_a_member_fails_during_the_recovery(int millis, int failing, Failure what)
            throws Exception {
        MultiHostGroup group = groupOf(4);
        group.network.moveToOtherSwitch(3);
        group.network.moveToOtherSwitch(4);
        Await.elapse(CUT);

        group.network.connect(3);
        group.network.connect(4);

        continuesWithoutOne(group, millis, failing, what);
    }

    @Test
    void group_continues_after_its_network_switch_restarts() throws Exception {
        MultiHostGroup group = groupOf(3);

        restartSwitch(group);

        group.awaitOneGroup();
    }

    @ParameterizedTest
    @CsvSource({"0, 3, MACHINE", "50, 1, PROCESS", "150, 2, MACHINE", "1000, 1, MACHINE"})
    @Tag("soak")
    void group_continues_if_a_member_fails_right_after_its_network_switch_restarts(
            int millis, int failing, Failure what) throws Exception {
        MultiHostGroup group = groupOf(3);

        restartSwitch(group);

        continuesWithoutOne(group, millis, failing, what);
    }

    private static void restartSwitch(MultiHostGroup group) throws Exception {
        for (int host = 1; host <= 3; host++) {
            group.network.disconnect(host);
        }
        Await.elapse(CUT);
        for (int host = 1; host <= 3; host++) {
            group.network.connect(host);
        }
    }

    private static void continuesWithoutOne(MultiHostGroup group, int millis, int failing, Failure what)
            throws Exception {
        Await.elapse(Duration.ofMillis(millis));
        if (what == Failure.PROCESS) {
            group.kill(failing);
            group.awaitOneGroup();
            group.start(failing);
        } else {
            group.powerOff(failing);
            group.awaitOneGroup();
            group.powerOn(failing);
        }
        group.awaitOneGroup();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firewall_that_resets_connections_does_not_cause_a_split_brain(boolean bothDirections) throws Exception {
        MultiHostGroup group = groupOf(3);
        group.network.rejectConnectionsTo(1);
        if (bothDirections) {
            group.network.rejectConnectionsFrom(1);
        }
        Await.elapse(Duration.ofSeconds(3));

        group.network.allowAll(1);

        group.awaitOneGroup();
    }

    @Test
    void a_member_reconnects_after_it_had_no_file_descriptors_left() throws Exception {
        MultiHostGroup group = groupOf(2);
        group.member(1).ask("use all file descriptors");
        int before = MultiHostGroup.log(1).length();
        group.network.rejectConnectionsTo(2);
        Await.until(
                "a failed attempt to connect is reported",
                () -> MultiHostGroup.log(1)
                        .substring(before)
                        .matches("(?s).*cannot be reached[^\\n]*Too many open files.*"),
                group::states);
        group.network.allowAll(2);

        group.member(1).ask("free file descriptors");

        group.awaitOneGroup();
    }

    @Test
    void no_acknowledged_write_is_lost_with_20_percent_packet_loss() throws Exception {
        MultiHostGroup group = groupOf(3);
        for (int host = 1; host <= 3; host++) {
            group.network.dropPackets(host, 20);
        }
        Await.elapse(Duration.ofSeconds(5));

        for (int host = 1; host <= 3; host++) {
            group.network.allowAll(host);
        }

        group.awaitOneGroup();
    }

    /**
     * Regression test: each new link used to carry a few heartbeats before it stalled, so the oldest member remained
     * the coordinator and was admitted again.
     */
    @Test
    void oldest_member_stays_excluded_while_its_large_packets_are_dropped() throws Exception {
        MultiHostGroup group = groupOf(3);
        int oldest = Integer.parseInt(group.member(1).ask("oldest").substring(1));
        List<Integer> others = IntStream.rangeClosed(1, 3)
                .filter(host -> host != oldest)
                .boxed()
                .toList();
        int logged = MultiHostGroup.log(oldest).length();
        for (int other : others) {
            group.network.dropLargePackets(other, oldest, 1000);
        }
        NodeProcess healthy = group.member(others.get(0));
        group.member(oldest).ask("submit large message");
        healthy.ask("submit large message");

        String two = "ACTIVE n" + others.get(0) + ",n" + others.get(1);
        Await.until(two, () -> healthy.ask("state").equals(two), group::states);
        healthy.ask("write large rows");
        Await.until(
                "the cause is named",
                () -> MultiHostGroup.log(oldest).substring(logged).contains("check the MTU"),
                group::states);
        assertEquals(two, healthy.ask("state"));

        healthy.ask("delete large rows");
        for (int host = 1; host <= 3; host++) {
            group.network.allowAll(host);
        }
        group.awaitOneGroup();
    }

    /** Members 1 and 3 can exchange small packets, but neither can forward the large rows of member 2 to the other. */
    @Test
    void path_that_drops_only_large_packets_does_not_block_writes_at_the_third_member() throws Exception {
        MultiHostGroup group = groupOf(3);
        group.network.dropLargePackets(1, 3, 1000);
        group.network.dropLargePackets(3, 1, 1000);

        group.member(2).ask("write large rows");

        group.member(2).ask("delete large rows");
        group.network.allowAll(1);
        group.network.allowAll(3);
        group.awaitOneGroup();
    }

    @Test
    void two_of_three_machines_that_lose_power_rejoin_with_the_state_of_the_third() throws Exception {
        MultiHostGroup group = groupOf(3);
        for (int host = 1; host <= 3; host++) {
            group.member(host).ask("stop writing");
        }
        group.awaitAcknowledgedRows();
        group.powerOff(2);
        group.powerOff(3);
        group.awaitAllBlocked();

        group.powerOn(2);
        group.powerOn(3);
        group.member(1).ask("start writing");

        group.awaitOneGroup();
    }

    @Test
    void the_last_member_continues_within_two_seconds_after_the_others_are_killed_one_by_one() throws Exception {
        MultiHostGroup group = groupOf(3);
        for (int host = 3; host >= 2; host--) {
            long killed = System.nanoTime();
            group.kill(host);
            group.awaitOneGroup();
            Duration taken = Duration.ofNanos(System.nanoTime() - killed);

            assertTrue(taken.toSeconds() < 2, "the others continued after " + taken);
        }
    }

    @Test
    void a_joiner_on_a_slow_link_receives_the_state_once() throws Exception {
        // Use a new group. The small rows of earlier tests would enlarge the state by an amount that depends on how
        // long those tests took.
        remove();
        MultiHostGroup group = groupOf(3);
        group.kill(3);
        group.awaitOneGroup();
        group.member(1).ask("write large rows");
        group.network.limitRate(3, 20_000);
        long before = group.network.sentBytes(3);

        group.start(3);
        group.awaitOneGroup();

        long sent = group.network.sentBytes(3) - before;
        group.network.removeRateLimit(3);
        group.member(1).ask("delete large rows");
        assertTrue(
                sent < 1.1 * MemberProgram.LARGE_ROWS * MemberProgram.LARGE_ROW_BYTES,
                "sent to the joiner: " + sent + " bytes");
    }

    /**
     * The parameter is the percentage of the missed rows that has been sent to the rejoining node when the seed is
     * killed.
     */
    @ParameterizedTest
    @ValueSource(ints = {2, 50, 100})
    void an_excluded_node_rejoins_although_the_first_seed_is_killed_meanwhile(int percent) throws Exception {
        MultiHostGroup group = groupOf(3);
        group.network.disconnect(3);
        Await.until("n3 is excluded", () -> group.member(1).ask("state").equals("ACTIVE n1,n2"), group::states);
        group.member(1).ask("write large rows");
        group.network.limitRate(3, 40_000);
        long stage = group.network.sentBytes(3)
                + (long) percent * MemberProgram.LARGE_ROWS * MemberProgram.LARGE_ROW_BYTES / 100;
        group.network.connect(3);
        Await.until("n3 receives the rows", () -> group.network.sentBytes(3) >= stage, group::states);

        group.kill(1);

        group.network.removeRateLimit(3);
        group.awaitOneGroup();
        group.member(2).ask("delete large rows");
    }

    private static MultiHostGroup groupOf(int size) throws Exception {
        if (shared.isEmpty()) {
            // Use a new data folder. With the files of an earlier group, the nodes would wait for that group's members.
            Path folder = Files.createTempDirectory(data, "group");
            shared = Optional.of(new MultiHostGroup(4, name -> List.of("-Dconsort.data=" + folder.resolve(name))));
        }
        shared.get().resize(size);
        return shared.get();
    }
}
