package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.consort.Group;
import org.consort.ProtocolStack;
import org.consort.host.HostInternals;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a group heals if a majority crashes while it changes from disk to memory. See ADR 55. */
class CrashWhileLeavingDiskTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ProtocolStack MEMORY = ProtocolStack.of("quorum").with("storage", "memory");

    private final ScriptedCluster cluster = new ScriptedCluster("quorum");

    @BeforeEach
    void startDurableGroup() {
        cluster.keepsFiles = true;
        cluster.settings = cluster.settings.with("quorum.storage", "durable");
        cluster.startAll("a", "b", "c");
        cluster.await(
                "three voters",
                () -> cluster.group("a").status().voters().size() == 3
                        && cluster.group("a").status().missingVoters().isEmpty());
        cluster.submit("a", "kept");
        cluster.run(500);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    /** The survivor is the leader or a follower, and the others may not have learned of the change yet. */
    @ParameterizedTest
    @CsvSource({"a, 0, true", "a, 3, false", "b, 0, false", "c, 0, true", "c, 3, true", "c, 5, false"})
    void group_continues_with_its_data_when_the_crashed_majority_is_back(
            String survivor, long laterMillis, boolean isEvident) throws IOException {
        changeUntilKnownAt(survivor);
        cluster.run(laterMillis);
        List<String> victims =
                NODES.stream().filter(name -> !name.equals(survivor)).toList();
        victims.forEach(name -> cluster.machine(name).kill(isEvident));
        victims.forEach(cluster::start);
        cluster.awaitTogether("a", "b", "c");
        cluster.submit(survivor, "later");
        cluster.run(1_000);
        for (String name : NODES) {
            assertEquals(List.of("kept", "later"), cluster.history(name).entries);
            assertTrue(LogFiles.read(cluster.machine(name).disk()).isEmpty(), name + " still has its log");
        }
    }

    @Test
    void survivor_waits_for_a_node_that_is_still_down() {
        changeUntilKnownAt("a");
        cluster.kill("b");
        cluster.kill("c");
        cluster.start("b");
        cluster.run(20_000);
        assertEquals(Group.State.BLOCKED, cluster.group("a").state());
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void survivor_that_still_has_its_log_yields_to_a_newer_retained_state() {
        changeUntilKnownAt("a");
        cluster.cutBoth("a", "b");
        cluster.cutBoth("a", "c");
        cluster.await("the change at b", () -> cluster.group("b").epoch() == 2);
        cluster.submit("b", "newer");
        cluster.kill("c");
        endMember("b");
        cluster.start("c");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept", "newer"), cluster.history("a").entries);
    }

    @Test
    void survivor_whose_member_ends_continues_with_its_retained_state() {
        changeUntilKnownAt("a");
        cluster.kill("b");
        cluster.kill("c");
        endMember("a");
        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept"), cluster.history("b").entries);
    }

    private void endMember(String name) {
        MemberContext member = HostInternals.member(cluster.group(name)).context();
        member.execute(() -> member.finish(End.MUST_REJOIN, "planted"));
        cluster.run(100);
    }

    private void changeUntilKnownAt(String name) {
        cluster.group(name).admin().changeStack(MEMORY);
        cluster.await("the change", () -> cluster.group(name).epoch() == 2);
    }
}
