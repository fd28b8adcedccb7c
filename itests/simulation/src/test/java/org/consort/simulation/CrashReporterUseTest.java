package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which groups use the crash reporter, and what they would lose without it. */
class CrashReporterUseTest {

    private static final ProtocolStack MEMORY = ProtocolStack.of("quorum").with("storage", "memory");

    private final ScriptedCluster cluster = new ScriptedCluster("quorum");

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private void startDurableGroup() {
        cluster.keepsFiles = true;
        cluster.settings = cluster.settings.with("quorum.storage", "durable");
        cluster.startAll("a", "b", "c");
        cluster.run(5_000);
    }

    private boolean hasReport(String name) {
        return cluster.jvm(name).hasCrashReports();
    }

    @ParameterizedTest
    @CsvSource({"memory, auto, true", "memory, never, false", "durable, auto, false", "durable, always, true"})
    void storage_and_setting_decide_whether_the_reporter_is_used(String storage, String setting, boolean isUsed) {
        cluster.keepsFiles = true;
        cluster.settings = cluster.settings.with("quorum.storage", storage).with("crash.reporter", setting);

        cluster.startAll("a", "b", "c");
        cluster.run(5_000);

        cluster.groups.keySet().forEach(name -> assertEquals(isUsed, hasReport(name), name));
    }

    @Test
    void durable_group_uses_the_reporter_if_its_transport_gives_no_evidence_of_crashes() {
        cluster.transports = List.of("proxied");
        cluster.settings = cluster.settings.transport("proxied").seeds("proxied-a");

        startDurableGroup();

        assertTrue(hasReport("a") && hasReport("b") && hasReport("c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void durable_group_notices_a_crash_at_once_without_the_reporter(String victim) {
        startDurableGroup();
        MemberId dead = cluster.group(victim).self();
        Set<MemberId> crashed = new HashSet<>();
        cluster.group("b").spi().onCrash(crashed::add);
        long before = cluster.nowNanos();

        cluster.kill(victim);
        cluster.awaitTogether(cluster.groups.keySet().toArray(String[]::new));

        assertTrue(cluster.nowNanos() - before < 100 * MILLI, "it waited for a timeout");
        assertEquals(Set.of(dead), crashed);
        assertTrue(cluster.group("b").spi().hasCrashed(victim));
    }

    @Test
    void durable_group_changes_to_memory_only_when_every_member_has_its_report_in_place() {
        startDurableGroup();
        cluster.jvm("c").hold("records");

        var change = cluster.group("a").admin().changeStack(MEMORY);
        cluster.run(1_000);
        assertFalse(change.isDone());
        cluster.jvm("c").release("records");
        cluster.await("the change", change::isDone);
        cluster.run(1_000);

        cluster.kill("c");
        cluster.awaitTogether("a", "b");
        cluster.run(1_000);
        cluster.kill("b");
        cluster.awaitTogether("a");
    }

    @Test
    void durable_group_changes_to_memory_although_the_reporter_is_turned_off() {
        cluster.settings = cluster.settings.with("crash.reporter", "never");
        startDurableGroup();

        var change = cluster.group("a").admin().changeStack(MEMORY);
        cluster.await("the change", change::isDone);

        change.join();
        assertFalse(hasReport("a"));
    }

    /** Without the report, the dead node might still have the group's state. */
    @ParameterizedTest
    @CsvSource({"auto, ACTIVE", "never, JOINING"})
    void last_survivor_needs_the_report_to_bootstrap_again_without_a_dead_member(String setting, Group.State state) {
        cluster.keepsFiles = true;
        cluster.settings = cluster.settings
                .protocol("ring")
                .with("policy", "last-survivor")
                .with("crash.reporter", setting);
        cluster.startAll("a", "b");
        cluster.kill("b");
        cluster.awaitTogether("a");
        cluster.run(1_000);

        cluster.kill("a");
        cluster.start("a");
        cluster.run(20_000);

        assertEquals(state, cluster.group("a").state());
    }
}
