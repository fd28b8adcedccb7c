package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.consort.host.RejoinPermit;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RejoinPermitTest extends Scenarios {

    @Test
    void rejoin_permit_is_granted_to_one_member_at_a_time_and_never_to_the_last_member() {
        cluster.startAll("a", "b", "c");
        assertTrue(request("b"));
        assertFalse(request("a"));
        assertFalse(request("c"));

        cluster.group("b").leave();
        cluster.awaitTogether("a", "c");
        assertTrue(request("a"));
        assertFalse(request("c"));

        cluster.group("a").leave();
        cluster.awaitTogether("c");
        assertFalse(request("c"));
    }

    @Test
    void rejoin_permit_stays_valid_when_the_oldest_member_dies() {
        cluster.startAll("a", "b", "c");
        assertTrue(request("b"));

        cluster.kill("a");
        cluster.awaitTogether("b", "c");

        assertFalse(request("c"));
    }

    static IntStream moments() {
        return IntStream.rangeClosed(1, Seeds.scaled(120, 4));
    }

    @ParameterizedTest
    @MethodSource("moments")
    void at_most_one_other_member_gets_a_permit_while_the_oldest_member_is_leaving(int moment) {
        cluster.startAll("a", "b", "c");
        assertTrue(request("a"));
        cluster.group("a").leave();
        AtomicInteger steps = new AtomicInteger(moment);
        cluster.await("the moment", () -> steps.decrementAndGet() <= 0);

        var b = RejoinPermit.request(cluster.group("b"));
        var c = RejoinPermit.request(cluster.group("c"));

        cluster.await("both answers", () -> b.isDone() && c.isDone());
        assertFalse(b.join() && c.join());
    }

    private boolean request(String node) {
        var granted = RejoinPermit.request(cluster.group(node));
        cluster.await("an answer", granted::isDone);
        return granted.join();
    }
}
