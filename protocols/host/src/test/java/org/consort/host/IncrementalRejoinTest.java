package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Receipt;
import org.consort.View;
import org.consort.host.base.wire.CrashReport;
import org.consort.spi.ByteWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node that still has its state receives only the entries that it has missed, unless that state can't be continued.
 */
class IncrementalRejoinTest {

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_excluded_member_receives_only_what_it_missed(boolean supportsHandover) {
        start(supportsHandover);
        exclude("c");
        cluster.submit("a", "missed");
        int written = model("a").written + model("b").written;

        rejoin();

        assertEquals(List.of("before", "missed"), cluster.history("c").entries);
        assertEquals(1, count("c", "transfers.incremental.received"));
        assertEquals(written, model("a").written + model("b").written);
        assertEquals(supportsHandover ? 0 : 1, model("c").written);
        assertEquals(0, count("c", "retained.index"));
    }

    @Test
    void a_member_that_is_cut_off_every_ten_seconds_is_back_within_a_second_each_time() {
        start(true);
        for (int i = 1; i <= 8; i++) {
            isolate("c");
            cluster.network.run(3_000 + 37 * i);
            long healedNanos = cluster.network.nowNanos();

            rejoin();

            long millis = (cluster.network.nowNanos() - healedNanos) / 1_000_000;
            assertTrue(millis < 1_000, "back after " + millis + " ms");
            assertEquals(i, count("c", "transfers.incremental.received"));
            cluster.network.run(6_500);
        }
    }

    @Test
    void a_member_that_missed_too_much_receives_the_whole_state() {
        cluster.settings = cluster.settings.with("recent.log.limit.bytes", "16384");
        start(true);
        exclude("c");
        for (int i = 0; i < 30; i++) {
            cluster.submit("a", i + "x".repeat(900));
        }

        assertRejoinsWithWholeState();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eject c", "eject c but c"})
    void an_ejected_member_receives_the_whole_state_even_if_it_has_not_noticed(String ejection) {
        start(true);
        cluster.history("c").entries.add("corrupt");
        cluster.submit("a", ejection);
        cluster.network.await("c joins again", () -> count("c", "rejoins") > 0);

        assertRejoinsWithWholeState();
    }

    @Test
    void a_member_that_joined_later_refers_the_node_to_an_older_one() {
        cluster.settings = cluster.settings.seeds("at-d", "at-a", "at-b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.startAll("a");
        cluster.settings = cluster.settings.with("bootstrap", "never");
        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        exclude("c");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c", "d");

        assertEquals(1, count("c", "transfers.incremental.received"));
    }

    @Test
    void a_node_whose_sponsor_dies_continues_with_another_from_where_it_was() {
        start(true);
        catchUpWithoutAdmission();

        cluster.kill("a");
        cluster.network.heal();
        cluster.awaitTogether("b", "c");

        assertEquals(List.of("before", "missed"), cluster.history("c").entries);
        assertEquals(2, count("c", "transfers.incremental.received"));
        assertEquals(0, model("c").written);
    }

    @Test
    void a_node_that_was_catching_up_continues_the_group_when_all_members_have_died() {
        cluster.network.keepsFiles = true;
        start(true);
        catchUpWithoutAdmission();

        cluster.kill("a");
        cluster.kill("b");
        cluster.network.heal();
        cluster.start("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b", "c");

        assertEquals(List.of("before", "missed"), cluster.history("a").entries);
    }

    @Test
    void a_model_that_is_updated_while_its_node_catches_up_keeps_its_state() {
        start(true);
        catchUpWithoutAdmission();
        HistoryModel.NodeModel old = model("c");

        assertTrue(cluster.uninstall("c", cluster.modules.get("c").models.get(0)));
        assertEquals(1, old.written);
        assertTrue(cluster.install("c", new HistoryModel.Factory()));
        rejoin();

        assertEquals(2, count("c", "transfers.incremental.received"));
        assertEquals(1, old.written);
    }

    @Test
    void members_keep_entries_only_while_another_node_may_need_them() {
        start(true);
        awaitEmptyLog();
        exclude("c");
        cluster.submit("a", "missed");
        cluster.network.run(5_000);
        assertTrue(count("a", "recent.log.bytes") > 0);

        rejoin();
        awaitEmptyLog();

        cluster.kill("c");
        cluster.awaitTogether("a", "b");
        cluster.submit("a", "after the crash");
        awaitEmptyLog();
    }

    @Test
    void members_keep_the_entries_for_a_while_after_the_node_has_reported_its_end() {
        start(true);
        View last = cluster.group("c").view();
        CrashReport end =
                new CrashReport(cluster.group("c").self(), 1, last.timeline(), last.number(), Set.of(), false);
        exclude("c");
        cluster.submit("a", "missed");
        cluster.network.run(500);

        for (String name : List.of("a", "b")) {
            cluster.transport(name)
                    .reported(
                            "orders", end.member(), end.write(new ByteWriter()).toBytes());
        }
        cluster.network.run(500);
        rejoin();

        assertEquals(1, count("c", "transfers.incremental.received"));
    }

    @Test
    void a_listener_gets_no_message_twice_if_the_sponsor_of_a_whole_state_dies() {
        cluster.settings = cluster.settings.with("recent.log.limit.bytes", "0");
        cluster.startAll("a");
        cluster.settings = cluster.settings.with("recent.log.limit.bytes", "1000000");
        List.of("b", "c", "d").forEach(cluster::start);
        cluster.awaitTogether("a", "b", "c", "d");
        List<Receipt> heard = listen("c");
        isolate("c");
        cluster.awaitTogether("a", "b", "d");
        cluster.submit("a", "missed");
        cluster.network.heal();
        cluster.network.cutBoth("at-c", "at-b");
        cluster.network.cutBoth("at-c", "at-d");
        cluster.network.await("c has the whole state", () -> isWaitingForLinks("c"));
        Receipt message = send("a", 1);
        cluster.network.await("the message", () -> heard.contains(message));

        cluster.kill("a");
        cluster.network.heal();
        cluster.awaitTogether("b", "c", "d");

        assertEquals(List.of(message), heard);
    }

    @Test
    void a_node_applies_the_missed_entries_no_faster_than_its_listeners_take_them() {
        cluster.settings = cluster.settings.with("callback.limit.bytes", "65536");
        start(true);
        List<Receipt> heard = listen("c");
        exclude("c");
        List<Receipt> missed = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            missed.add(send("a", 10_000));
        }
        cluster.network.hold("c/consort-orders-callbacks");

        cluster.network.heal();
        cluster.network.run(10_000);

        assertTrue(count("c", "callbacks.bytes") < 2 * 65_536, count("c", "callbacks.bytes") + " bytes");
        assertTrue(cluster.group("c").stateDetail().contains("callbacks"), cluster.describe());
        long beforeNanos = cluster.network.nowNanos();
        missed.add(send("a", 1));
        assertTrue(cluster.network.nowNanos() - beforeNanos < 10 * TestNetwork.MILLI, "the group waits for c");

        cluster.network.release("c/consort-orders-callbacks");
        cluster.awaitTogether("a", "b", "c");
        cluster.network.run(100);
        assertEquals(missed, heard);
        assertEquals(1, count("c", "transfers.incremental.received"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_model_may_close_the_stream_of_its_snapshot(boolean isIncremental) {
        cluster.settings = cluster.settings.with("recent.log.limit.bytes", isIncremental ? "1000000" : "0");
        start(false);
        cluster.groups.keySet().forEach(name -> model(name).closesStream = true);
        exclude("c");
        cluster.submit("a", "missed");

        rejoin();

        assertEquals(List.of("before", "missed"), cluster.history("c").entries);
        assertEquals(isIncremental ? 1 : 0, count("c", "transfers.incremental.received"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_listener_learns_of_a_gap_only_if_its_node_skips_entries(boolean isIncremental) {
        cluster.settings = cluster.settings.with("recent.log.limit.bytes", isIncremental ? "1000000" : "0");
        start(false);
        List<String> heard = new ArrayList<>();
        cluster.group("c").listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                heard.add("message " + message.receipt().index());
            }

            @Override
            public void onGap(long afterIndex, long toIndex) {
                heard.add("gap after " + afterIndex);
            }
        });
        long before = send("a", 1).index();
        cluster.network.run(100);
        exclude("c");
        long missed = send("a", 1).index();

        rejoin();
        long after = send("c", 1).index();

        String between = isIncremental ? "message " + missed : "gap after " + before;
        assertEquals(List.of("message " + before, between, "message " + after), heard);
    }

    private List<Receipt> listen(String name) {
        List<Receipt> heard = new ArrayList<>();
        cluster.group(name).listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                heard.add(message.receipt());
            }
        });
        return heard;
    }

    private Receipt send(String name, int bytes) {
        var receipt = cluster.group(name).submit(ByteBuffer.allocate(bytes));
        cluster.network.await("a receipt", receipt::isDone);
        return receipt.join();
    }

    private boolean isWaitingForLinks(String name) {
        return cluster.group(name).stateDetail().contains("waiting for links");
    }

    private void awaitEmptyLog() {
        cluster.network.run(3_000);
        assertEquals(0, count("a", "recent.log.bytes"));
    }

    /** c applies the entry that it has missed, but has no link with b. */
    private void catchUpWithoutAdmission() {
        exclude("c");
        cluster.submit("a", "missed");
        cluster.network.heal();
        cluster.network.cutBoth("at-c", "at-b");
        Group c = cluster.group("c");
        cluster.network.await("c has caught up", () -> c.stateDetail().contains("waiting for links"));
        assertEquals(1, count("c", "transfers.incremental.received"));
    }

    private void start(boolean supportsHandover) {
        cluster.startAll("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        cluster.groups.keySet().forEach(name -> model(name).supportsHandover = supportsHandover);
        cluster.submit("a", "before");
        cluster.network.run(100);
    }

    private void isolate(String name) {
        for (String other : List.of("a", "b", "c", "d")) {
            if (!other.equals(name)) {
                cluster.network.cutBoth("at-" + name, "at-" + other);
            }
        }
    }

    private void exclude(String name) {
        isolate(name);
        cluster.awaitTogether("a", "b");
    }

    private void rejoin() {
        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    private void assertRejoinsWithWholeState() {
        rejoin();
        assertEquals(cluster.history("b").entries, cluster.history("c").entries);
        assertEquals(0, count("c", "transfers.incremental.received"));
    }

    private HistoryModel.NodeModel model(String name) {
        return cluster.group(name).get(HistoryModel.NodeModel.class);
    }

    private long count(String name, String statistic) {
        return cluster.group(name).statistics().number(statistic, 0);
    }
}
