package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.host.ConsortNode;
import org.consort.host.HostInternals;
import org.consort.host.base.wire.Entries;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.ByteWriter;
import org.consort.spi.WireVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that no member can raise the group's version level by itself. */
class VersionEntriesTest extends Scenarios {
    private static final List<String> NODES = List.of("a", "b");

    @BeforeEach
    void setSeeds() {
        cluster.seeds("a", "b");
    }

    @Test
    void malformed_or_false_version_entries_stop_no_member_and_do_not_raise_the_version_level() {
        cluster.startAll("a", "b");
        submit(new ByteWriter(), Delivery.ATOMIC);
        submit(new ByteWriter().putByte(1).putInt(1).putText("host/-1.x"), Delivery.ATOMIC);
        submit(new VersionLevels.Announcement(Map.of("host", new WireVersion(1, 9)), NODES).entry(), Delivery.ATOMIC);
        submit(VersionLevels.raiseEntry(cluster.group("b").view()), Delivery.ATOMIC);
        assertLevel(0);
    }

    @Test
    void request_to_raise_the_version_level_must_be_ordered_in_its_own_view_and_come_from_an_operator() {
        cluster.startAll("a");
        ByteWriter stale = VersionLevels.raiseEntry(cluster.group("a").view());
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        upgrade();
        submit(stale, Delivery.ATOMIC);
        submit(VersionLevels.raiseEntry(cluster.group("b").view()), Delivery.BEST_EFFORT);
        assertLevel(0);

        submit(
                new VersionLevels.Announcement(
                                Map.of("host", ModuleVersion.HOST.wire(), "history", new WireVersion(1, 1)),
                                List.of("b"))
                        .entry(),
                Delivery.ATOMIC);
        assertTrue(raise("a").contains("b has not accepted a as an operator"));
        raise("b");
        assertLevel(1);
    }

    @Test
    void joiner_with_an_outdated_model_version_is_refused_before_the_state_transfer() {
        cluster.startAll("a", "b");
        upgrade();
        raise("a");
        String transfers = cluster.group("a").statistics().text("transfers.sent")
                + cluster.group("b").statistics().text("transfers.sent");

        Group old = cluster.start("c");

        cluster.await("a refusal", () -> old.stateDetail().contains("version level of 'history' is 1"));
        assertEquals(
                transfers,
                cluster.group("a")
                        .statistics()
                        .text("transfers.sent")
                        .concat(cluster.group("b").statistics().text("transfers.sent")));
    }

    private void upgrade() {
        for (String name : NODES) {
            HistoryModel.Factory next = new HistoryModel.Factory();
            next.wire = new WireVersion(1, 1);
            Object old = cluster.historyFactory(name);
            cluster.jvm(name).install(next);
            cluster.replaced(cluster.release(name, old));
            cluster.replaced(ConsortNode.reconcileModules(cluster.group(name)));
        }
        cluster.run(1_000);
    }

    private String raise(String name) {
        var outcome = Outcome.of(cluster.group(name).admin().raiseVersionLevels());
        cluster.await("an outcome", outcome::isDone);
        return outcome.join().toString();
    }

    private void submit(ByteWriter entry, Delivery level) {
        var outcome = HostInternals.member(cluster.group("b"))
                .submissions()
                .submit(Entries.VERSIONS, Entries.MESSAGE_TARGET, entry.buffer(), level);
        cluster.await("the entry", outcome::isDone);
        assertTrue(outcome.join() instanceof Outcome.Done, outcome.join().toString());
    }

    private void assertLevel(int level) {
        for (String name : NODES) {
            cluster.submit(name, "from " + name + " at " + level);
            assertEquals(level, cluster.group(name).status().versions().get(0).level());
        }
    }
}
