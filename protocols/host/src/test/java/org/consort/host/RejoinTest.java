package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.junit.jupiter.api.Test;

/** What users hold, while incarnations come and go. */
class RejoinTest {

    @Test
    void a_model_is_there_at_once_and_stays_the_same_through_incarnations_and_after_the_last() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        Group c = cluster.start("c");
        HistoryModel.NodeModel held = c.get(HistoryModel.NodeModel.class);
        assertTrue(held.machines.isEmpty(), "no incarnation has started");
        cluster.start("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b", "c");

        exclude(cluster, "c");
        assertSame(held, c.get(HistoryModel.NodeModel.class));
        assertTrue(held.machines.get(0).stopped);
        assertEquals(2, held.machines.size());

        CompletableFuture<Void> left = c.leave();
        cluster.network.await("gone", left::isDone);
        assertSame(held, c.get(HistoryModel.NodeModel.class));
        assertTrue(held.now().stopped);
        assertRejected(held.now().add("after the last incarnation").join());
    }

    @Test
    void a_machine_of_an_incarnation_that_is_over_does_nothing_any_more() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        HistoryModel former = cluster.history("c");
        exclude(cluster, "c");
        List<String> ran = new ArrayList<>();

        former.context.execute(() -> ran.add("a task"));
        former.context.callAfter(0, 7);
        CompletableFuture<Outcome<ByteBuffer>> late = former.add("late");
        cluster.network.run(1_000);

        assertEquals(List.of(), ran);
        assertEquals(List.of(), former.alarms);
        assertRejected(late.join());
        assertEquals(List.of(), cluster.history("a").entries);
    }

    @Test
    void submissions_under_load_all_have_outcomes_that_are_true_after_a_rejoin() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        cluster.transport("c").pause();
        for (int i = 0; i < 400; i++) {
            outcomes.add(cluster.history("c").add("c" + i));
            cluster.network.run(5);
            if (i == 200) {
                cluster.awaitTogether("a", "b");
                cluster.transport("c").resume();
            }
        }
        cluster.awaitTogether("a", "b", "c");
        cluster.network.run(1_000);

        assertTrue(outcomes.stream().allMatch(CompletableFuture::isDone), "an outcome is missing");
        List<String> log = cluster.history("a").entries;
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome<ByteBuffer> outcome = outcomes.get(i).join();
            boolean isThere = log.contains("c" + i);
            assertTrue(!(outcome instanceof Outcome.Done) || isThere, "c" + i + " is lost");
            assertTrue(!(outcome instanceof Outcome.NotExecuted) || !isThere, "c" + i + " is there");
        }
        assertEquals(log, cluster.history("c").entries);
    }

    @Test
    void a_model_that_refuses_its_settings_refuses_the_join_and_nothing_stays_behind() {
        TestCluster cluster = new TestCluster("a");
        var good = cluster.settings;
        cluster.settings = good.with("history.colour", "red");
        String why = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();

        assertTrue(why.contains("history") && why.contains("colour"), why);
        cluster.settings = good;
        cluster.startAll("a");
    }

    private static void exclude(TestCluster cluster, String name) {
        List<String> others = new ArrayList<>(List.of("a", "b", "c"));
        others.remove(name);
        cluster.transport(name).pause();
        cluster.awaitTogether(others.toArray(new String[0]));
        cluster.transport(name).resume();
        cluster.awaitTogether("a", "b", "c");
    }

    private static void assertRejected(Outcome<ByteBuffer> outcome) {
        Outcome.NotExecuted<?> rejected = assertInstanceOf(Outcome.NotExecuted.class, outcome);
        assertEquals(Outcome.Reason.NOT_A_MEMBER, rejected.reason());
    }
}
