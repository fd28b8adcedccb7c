package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.junit.jupiter.api.Test;

/** Tests how members converge on a reliable network, and how many messages and log entries they need. */
class ConvergenceTest {

    private static <T> List<Agreement<T>> open(Cluster cluster, String name, AgreementKind<T> kind) {
        cluster.settled(cluster.at(0).open(name, kind));
        return cluster.nodes.stream()
                .map(node -> node.api().agreement(name, kind))
                .toList();
    }

    @Test
    void max_map_converges_to_the_merge_of_all_proposals() {
        Cluster cluster = new Cluster(4);
        List<Agreement<Map<String, Long>>> all = open(cluster, "seen", new MaxMap());
        for (int i = 0; i < 4; i++) {
            all.get(i).propose(Map.of("n" + i, 1L, "top", (long) i));
        }
        cluster.settle();
        for (Agreement<Map<String, Long>> each : all) {
            AgreementStatus<Map<String, Long>> now = each.status().orElseThrow();
            assertEquals(Map.of("n0", 1L, "n1", 1L, "n2", 1L, "n3", 1L, "top", 3L), now.value());
            assertEquals(List.of(0.0, 4, true), List.of(now.spread(), now.contributors(), now.isSettled()));
        }
    }

    @Test
    void bundle_replacement_keeps_a_proposal_made_after_its_snapshot_and_repeats_no_earlier_one() {
        Cluster cluster = new Cluster(2);
        ConcurrentMap<String, Object> shared = new ConcurrentHashMap<>();
        Cluster.Node old = cluster.nodes.get(0);
        old.model.attach(shared);
        List<Agreement<Double>> level = open(cluster, "level", new Midpoint(0.001));
        List<Agreement<Double>> load = open(cluster, "load", new Average(0.001));
        level.get(0).propose(0.0);
        level.get(1).propose(8.0);
        load.get(0).propose(1.0);
        cluster.settle();
        AgreementStatus<Double> before = level.get(1).status().orElseThrow();

        cluster.replace(0, next -> {
            // The old version accepts this proposal after its snapshot was taken, and cannot send it to any other
            // member.
            old.isCut = true;
            load.get(0).propose(2.0);
            next.model.attach(shared);
        });
        cluster.settle();

        assertEquals(2.0, load.get(1).status().orElseThrow().value());
        assertEquals(before, level.get(1).status().orElseThrow());
    }

    @Test
    void midpoint_agreement_settles_between_the_smallest_and_the_largest_proposal() {
        Cluster cluster = new Cluster(5);
        List<Agreement<Double>> all = open(cluster, "x", new Midpoint(0.001));
        for (int i = 0; i < 5; i++) {
            all.get(i).propose(i * i * 1.0);
        }
        cluster.settle();
        AgreementStatus<Double> now = all.get(0).status().orElseThrow();
        assertTrue(now.isSettled() && now.spread() <= 0.001 && now.value() > 0 && now.value() < 16, now.toString());
        all.forEach(each -> assertEquals(now, each.status().orElseThrow()));
    }

    @Test
    void average_agreement_settles_on_the_mean_of_only_those_members_that_proposed() {
        Cluster cluster = new Cluster(5);
        List<Agreement<Double>> all = open(cluster, "x", new Average(0.001));
        for (int i = 0; i < 4; i++) {
            all.get(i).propose(i * 0.1);
        }
        cluster.settle();
        all.forEach(each -> {
            AgreementStatus<Double> now = each.status().orElseThrow();
            assertEquals(0.15, now.value(), 1e-9);
            assertEquals(List.of(0.0, 4, true), List.of(now.spread(), now.contributors(), now.isSettled()));
        });
    }

    @Test
    void settling_costs_two_messages_and_one_log_entry_per_member_and_then_traffic_stops() {
        Cluster cluster = new Cluster(5);
        List<Agreement<Double>> all = open(cluster, "x", new Midpoint(0.001));
        assertEquals(List.of(0L, 1L), List.of(cluster.said, cluster.ordered));
        for (int i = 0; i < 5; i++) {
            all.get(i).propose(i * i * 1.0);
        }
        cluster.settle();
        assertEquals(List.of(10L, 6L), List.of(cluster.said, cluster.ordered));
        all.forEach(each -> each.propose(each.status().orElseThrow().value() + 0.0005));
        cluster.settle();
        assertEquals(List.of(10L, 6L), List.of(cluster.said, cluster.ordered), "for proposals within ε");
    }

    @Test
    void unused_agreement_causes_no_traffic_when_members_join_or_crash() {
        Cluster cluster = new Cluster(3);
        open(cluster, "unused", new MaxMap());
        open(cluster, "neither", new Average(0.001));
        cluster.join(0);
        cluster.settle();
        cluster.crash(1);
        cluster.settle();
        assertEquals(List.of(0L, 2L), List.of(cluster.said, cluster.ordered));
    }

    @Test
    void joiner_keeps_the_settled_value_even_if_all_other_members_crash() {
        Cluster cluster = new Cluster(2);
        List<Agreement<Double>> all = open(cluster, "x", new Midpoint(0.001));
        all.get(0).propose(3.0);
        cluster.settle();
        Cluster.Node joiner = cluster.join(0);
        joiner.catchUp();
        Agreement<Double> late = joiner.api().agreement("x", new Midpoint(0.001));
        cluster.crash(0);
        cluster.crash(0);
        cluster.settle();
        assertEquals(3.0, late.status().orElseThrow().value());
        assertTrue(late.status().orElseThrow().isSettled());
    }

    @Test
    void proposal_made_right_after_a_member_joins_is_counted() {
        Cluster cluster = new Cluster(3);
        List<Agreement<Double>> all = open(cluster, "x", new Average(0.001));
        all.get(0).propose(1.0);
        cluster.settle();
        cluster.crash(2);
        Cluster.Node joiner = cluster.join(0);
        joiner.catchUp();
        Agreement<Double> late = joiner.api().agreement("x", new Average(0.001));
        late.propose(2.0);
        cluster.settle();
        assertEquals(1.5, all.get(0).status().orElseThrow().value(), "a view without that member came in between");
        assertEquals(all.get(0).status(), late.status());
    }
}
