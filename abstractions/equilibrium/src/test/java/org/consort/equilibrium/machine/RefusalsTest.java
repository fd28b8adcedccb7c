package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests that invalid requests are rejected with a precise reason and change nothing, and that malformed messages do no
 * harm.
 */
class RefusalsTest {

    private final Cluster cluster = new Cluster(3);
    private final Equilibrium equilibrium = cluster.at(0);
    private final Agreement<Double> load = equilibrium.agreement("load", new Average(0.1));

    @Test
    void invalid_values_names_and_tolerances_are_rejected() {
        cluster.settled(load.open());
        refused("only finite numbers", () -> load.propose(Double.NaN));
        refused("only finite numbers", () -> load.propose(Double.NEGATIVE_INFINITY));
        refused("use a positive number", () -> new Midpoint(0));
        refused("use a positive number", () -> new Average(Double.NaN));
        refused("1 to 64 characters", () -> Outcome.of(equilibrium.open("a b", new MaxMap())));
        refused("whose members stop at 0.1", () -> load.onSettled(0.01, now -> {}));
        assertEquals(Optional.empty(), load.status());
    }

    @Test
    void proposed_map_is_defensively_copied_and_a_null_map_or_value_is_rejected() {
        Agreement<Map<String, Long>> seen = equilibrium.agreement("seen", new MaxMap());
        cluster.settled(seen.open());
        Map<String, Long> mine = new HashMap<>(Map.of("x", 1L));
        seen.propose(mine);
        mine.put("y", 2L);
        cluster.settle();
        assertEquals(Map.of("x", 1L), seen.status().orElseThrow().value());

        mine.put("y", null);
        refused("y=null", () -> seen.propose(mine));
        refused("use a map", () -> seen.propose(null));
        cluster.settle();
        assertEquals(Map.of("x", 1L), seen.status().orElseThrow().value());
    }

    @Test
    void using_a_missing_agreement_or_the_wrong_kind_is_rejected() {
        refused(AgreementError.NO_SUCH_AGREEMENT, "open it first", () -> load.propose(1.0));
        cluster.settled(load.open());
        Agreement<Double> other = equilibrium.agreement("load", new Average(0.2));
        refused(AgreementError.KIND_MISMATCH, "Average[epsilon=0.1]", () -> other.propose(1.0));
        refused(AgreementError.KIND_MISMATCH, "MaxMap", equilibrium.agreement("load", new MaxMap())::status);
        Outcome<Long> reply = cluster.settled(Outcome.of(other.open()));
        assertEquals(Optional.of(AgreementError.KIND_MISMATCH), reply.rejection(), reply.toString());
        assertEquals(
                Optional.of(AgreementError.KIND_MISMATCH),
                cluster.settled(Outcome.of(other.freeze())).rejection());
    }

    @Test
    void size_of_a_merged_map_and_of_its_keys_is_limited() {
        Agreement<Map<String, Long>> seen = equilibrium.agreement("seen", new MaxMap());
        cluster.settled(seen.open());
        Map<String, Long> most = new HashMap<>();
        for (int i = 0; i < 300; i++) {
            most.put("x".repeat(200) + i, 1L);
        }
        seen.propose(most);
        refused(
                AgreementError.TOO_LARGE,
                "the limit is 65536",
                () -> seen.propose(Map.of(
                        "y".repeat(256),
                        1L,
                        "z".repeat(256),
                        1L,
                        "v".repeat(256),
                        1L,
                        "w".repeat(256),
                        1L,
                        "u".repeat(256),
                        1L,
                        "t".repeat(256),
                        1L,
                        "s".repeat(256),
                        1L,
                        "r".repeat(256),
                        1L)));
        refused("1 to 256 characters", () -> seen.propose(Map.of("x".repeat(257), 1L)));
        refused("1 to 256 characters", () -> seen.propose(Map.of("\ud800", 1L)));
        cluster.settle();
        assertEquals(most, seen.status().orElseThrow().value());
    }

    @Test
    void custom_move_function_must_be_registered_and_return_a_value_between_its_inputs() {
        Agreement<Double> own = equilibrium.agreement("own", new CustomKind("wild", 0.1));
        cluster.settled(own.open());
        refused(AgreementError.NO_SUCH_FUNCTION, "register it first", () -> own.propose(1.0));
        cluster.nodes.forEach(node -> node.api().register("wild", (from, others) -> 1e9));
        refused("already", () -> equilibrium.register("wild", (from, others) -> from));
        own.propose(1.0);
        cluster.at(1).propose("own", own.kind(), 2.0);
        cluster.pass(100 * Cluster.GAP);
        String trouble = equilibrium.agreements().get("own").detail();
        assertTrue(trouble.contains("not between 1.0 and 2.0"), trouble);
        assertEquals(1.0, own.status().orElseThrow().spread());
    }

    @Test
    void member_without_the_move_function_adopts_the_value_of_the_other_members() {
        Agreement<Double> own = equilibrium.agreement("own", new CustomKind("half", 0.1));
        cluster.settled(own.open());
        for (Cluster.Node node : List.of(cluster.nodes.get(0), cluster.nodes.get(1))) {
            node.api().register("half", (from, others) -> (from + others[0]) / 2);
        }
        own.propose(1.0);
        cluster.at(1).propose("own", own.kind(), 2.0);
        cluster.settle();
        assertEquals(own.status(), cluster.at(2).status("own", own.kind()));
        assertTrue(own.status().orElseThrow().isSettled());
        assertTrue(cluster.at(2).agreements().get("own").detail().contains("follows the others"));
    }

    @Test
    void malformed_messages_are_counted_in_the_statistics_and_do_not_crash_the_member() {
        cluster.settled(load.open());
        load.propose(1.0);
        cluster.settle();
        Cluster.Node node = cluster.nodes.get(1);
        SeededRandom random = new SeededRandom(1);
        long id = equilibrium.agreements().get("load").index();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.below(60)];
            for (int at = 0; at < bytes.length; at++) {
                bytes[at] = (byte) random.any();
            }
            ByteBuffer message = ByteBuffer.wrap(bytes);
            if (bytes.length > 9 && random.chance(0.8)) {
                message.order(java.nio.ByteOrder.LITTLE_ENDIAN).putLong(0, id).put(8, (byte) random.below(2));
            }
            node.machine.receive(new OrderedEntry(0, cluster.nodes.get(2).member, false, message));
        }
        assertTrue(node.api().statistics().number("equilibrium.malformed") > 10_000);
        cluster.settle();
    }

    private static void refused(String why, Executable what) {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, what);
        assertTrue(String.valueOf(e.getMessage()).contains(why), e.getMessage());
    }

    private static void refused(AgreementError reason, String why, Executable what) {
        RejectedException e = assertThrows(RejectedException.class, what);
        assertEquals(reason, e.errorCode());
        assertTrue(String.valueOf(e.getMessage()).contains(why), e.getMessage());
    }
}
