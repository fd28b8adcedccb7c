package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.testkit.check.ApproximateAgreement;
import org.consort.testkit.check.ExactMean;
import org.consort.testkit.check.LatticeAgreement;
import org.consort.testkit.check.ProposalsIncluded;
import org.consort.testkit.check.SettledValuesAgree;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;

/**
 * An unreliable network loses, repeats and reorders messages while members propose, crash, join, are partitioned and
 * have their state machines replaced. The test checks that the guarantees of each kind of agreement hold, and that all
 * members eventually stop sending.
 */
class UnreliableNetworkTest {

    private static final double EPSILON = 0.001;
    private static final AgreementKind<Map<String, Long>> JOIN = new MaxMap();
    private static final AgreementKind<Double> MIDPOINT = new Midpoint(EPSILON);
    private static final AgreementKind<Double> AVERAGE = new Average(EPSILON);
    private static final AgreementKind<Double> OWN = new CustomKind("third", EPSILON);
    private static final int STEPS = 60;

    private final LatticeAgreement latticeAgreement = new LatticeAgreement();
    private final ProposalsIncluded included = new ProposalsIncluded();
    private final ApproximateAgreement approximateAgreement = new ApproximateAgreement(EPSILON);
    private final ApproximateAgreement ownHull = new ApproximateAgreement(EPSILON);
    private final ExactMean mean = new ExactMean();
    private final SettledValuesAgree settledValuesAgree = new SettledValuesAgree();

    @Test
    void guarantees_of_each_agreement_kind_hold_under_random_faults() {
        int settled = 0;
        int learned = 0;
        for (long seed = 1; seed <= Seeds.scaled(60); seed++) {
            UnreliableNetworkTest run = new UnreliableNetworkTest();
            try {
                run.live(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            settled += run.settledValuesAgree.size();
            learned += run.latticeAgreement.size();
        }
        System.out.println("equilibrium: heard " + settled + " times that something settled, learned " + learned);
        assertTrue(settled > Seeds.scaled(1_000) && learned > Seeds.scaled(200), settled + " " + learned);
    }

    private void live(long seed) {
        SeededRandom random = new SeededRandom(seed);
        Cluster cluster = new Cluster((int) random.between(2, 6), seed);
        Map.of("join", JOIN, "midpoint", MIDPOINT, "average", AVERAGE, "own", OWN)
                .forEach((name, kind) -> cluster.settled(cluster.at(0).open(name, kind)));
        cluster.nodes.forEach(this::begin);
        cluster.conditions = new Cluster.NetworkConditions(
                random.between(0, 6) / 10.0, random.between(Cluster.GAP / 10, 4 * Cluster.GAP));
        for (int step = 0; step < STEPS; step++) {
            act(cluster, random);
            cluster.pass(random.between(0, 6 * Cluster.GAP));
            cluster.nodes.stream().filter(UnreliableNetworkTest::hasJoined).forEach(this::look);
        }
        cluster.nodes.forEach(node -> node.isCut = false);
        cluster.settle();
        cluster.nodes.forEach(this::end);
        assertEquals(Optional.empty(), latticeAgreement.violation());
        assertEquals(Optional.empty(), approximateAgreement.violation());
        assertEquals(Optional.empty(), ownHull.violation());
        assertEquals(Optional.empty(), settledValuesAgree.violation());
    }

    private void begin(Cluster.Node node) {
        node.api().register("third", (own, others) -> {
            double sum = 0;
            for (double other : others) {
                sum += other;
            }
            return own + (sum / others.length - own) / 3;
        });
        hear(node, node.api().agreement("join", JOIN));
        hear(node, node.api().agreement("midpoint", MIDPOINT));
        hear(node, node.api().agreement("average", AVERAGE));
        hear(node, node.api().agreement("own", OWN));
    }

    private <T> void hear(Cluster.Node node, Agreement<T> agreement) {
        agreement.onSettled(
                EPSILON,
                now -> settledValuesAgree.observed(
                        node.name(), agreement.name(), now.settled().orElseThrow(), now));
    }

    private void act(Cluster cluster, SeededRandom random) {
        int at = random.below(cluster.nodes.size());
        Cluster.Node node = cluster.nodes.get(at);
        switch (random.below(24)) {
            case 0 -> {
                if (at > 0) {
                    included.died(node.name());
                    mean.left(node.name());
                    cluster.crash(at);
                }
            }
            case 1 -> {
                if (cluster.nodes.size() < 7) {
                    begin(cluster.join(at));
                }
            }
            case 2 -> {
                cluster.replace(at, next -> {});
                begin(cluster.nodes.get(at));
            }
            case 3, 4 -> node.isCut = !node.isCut;
            default -> {
                if (hasJoined(node)) {
                    propose(node, random);
                }
            }
        }
    }

    private static boolean hasJoined(Cluster.Node node) {
        return node.entered().contains(node.member.id());
    }

    private void propose(Cluster.Node node, SeededRandom random) {
        double number = random.between(-50, 50);
        switch (random.below(4)) {
            case 0 -> {
                Map<String, Long> value = Map.of("n" + random.below(12), random.between(-9, 9));
                latticeAgreement.proposed(value);
                included.proposed(node.name(), value);
                node.api().propose("join", JOIN, value);
            }
            case 1 -> {
                approximateAgreement.proposed(number);
                node.api().propose("midpoint", MIDPOINT, number);
            }
            case 2 -> {
                mean.proposed(node.name(), number);
                node.api().propose("average", AVERAGE, number);
            }
            default -> {
                ownHull.proposed(number);
                node.api().propose("own", OWN, number);
            }
        }
    }

    private void look(Cluster.Node node) {
        node.api().status("join", JOIN).ifPresent(now -> latticeAgreement.learned(node.name(), now.value()));
        node.api().status("midpoint", MIDPOINT).ifPresent(now -> approximateAgreement.held(node.name(), now.value()));
        node.api().status("own", OWN).ifPresent(now -> ownHull.held(node.name(), now.value()));
    }

    private void end(Cluster.Node node) {
        look(node);
        ended(node, "join", JOIN)
                .ifPresent(value -> assertEquals(Optional.empty(), included.violation(node.name(), value)));
        ended(node, "average", AVERAGE)
                .ifPresent(value -> assertEquals(Optional.empty(), mean.violation(node.name(), value)));
        ended(node, "midpoint", MIDPOINT).ifPresent(value -> approximateAgreement.ended(node.name(), value));
        ended(node, "own", OWN).ifPresent(value -> ownHull.ended(node.name(), value));
    }

    private static <T> Optional<T> ended(Cluster.Node node, String name, AgreementKind<T> kind) {
        Optional<AgreementStatus<T>> now = node.api().status(name, kind);
        now.ifPresent(standing -> assertTrue(standing.isSettled(), name + " at " + node.name() + ": " + standing));
        return now.map(AgreementStatus::value);
    }
}
