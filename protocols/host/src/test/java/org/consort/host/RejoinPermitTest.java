package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RejoinPermitTest {

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    @Test
    void one_member_at_a_time_may_leave_but_not_the_last() {
        cluster.startAll("a", "b", "c");
        cluster.groups.values().forEach(RejoinPermit::serve);
        assertTrue(request("b"));
        assertFalse(request("a"));
        assertFalse(request("c"));

        var unused = cluster.group("b").leave();
        cluster.awaitTogether("a", "c");
        assertTrue(request("a"));
        assertFalse(request("c"));

        unused = cluster.group("a").leave();
        cluster.awaitTogether("c");
        assertFalse(request("c"));
    }

    @Test
    void an_oldest_member_outside_a_container_keeps_nobody_waiting() {
        cluster.startAll("a", "b");
        assertTrue(request("b"));
    }

    private boolean request(String node) {
        var granted = RejoinPermit.request(cluster.group(node));
        cluster.network.await("an answer", granted::isDone);
        return granted.join();
    }
}
