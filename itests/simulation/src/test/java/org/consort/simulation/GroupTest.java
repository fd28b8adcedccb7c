package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.junit.jupiter.api.Test;

class GroupTest extends Scenarios {

    @Test
    void bootstraps_a_group_of_one_and_orders_its_own_submissions() {
        cluster.seeds();
        Group group = cluster.start("a");

        cluster.await("bootstrapping", () -> group.joined().isDone());
        CompletableFuture<Outcome<ByteBuffer>> first = cluster.history("a").add("x");
        cluster.await("an outcome", first::isDone);

        Outcome.Done<?> done = assertInstanceOf(Outcome.Done.class, first.join());
        assertEquals(2, done.receipt().index());
        assertEquals(List.of("x"), cluster.history("a").entries);
        assertEquals(1, group.view().number());
    }

    @Test
    void a_second_and_a_third_member_join_and_adopt_the_state() {
        cluster.start("a");
        cluster.await("bootstrapping", () -> cluster.group("a").joined().isDone());
        for (int i = 0; i < 100; i++) {
            cluster.history("a").add("before " + i);
        }

        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");

        cluster.await("equal state", () -> cluster.history("a").entries.size() == 100);
        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(cluster.history("a").entries, cluster.history("c").entries);
    }

    @Test
    void members_that_start_at_once_find_each_other() {
        cluster.startAll("a", "b", "c");

        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            for (String name : List.of("a", "b", "c")) {
                outcomes.add(cluster.history(name).add(name + i));
            }
        }
        cluster.await("outcomes", () -> outcomes.stream().allMatch(CompletableFuture::isDone));
        cluster.run(100);

        assertTrue(outcomes.stream().allMatch(o -> o.join() instanceof Outcome.Done));
        assertEquals(150, cluster.history("a").entries.size());
        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(cluster.history("a").entries, cluster.history("c").entries);
    }
}
