package org.consort.equilibrium.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.MaxMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.testkit.sim.SeededRandom;

/**
 * Simulates agreements among eight members, and measures the spread of their values after each gossip exchange. The
 * chart in the documentation shows the results.
 */
final class Convergence {

    static final int EXCHANGES = 12;
    static final int RUNS = 31;
    static final double EPSILON = 0.001;

    private static final int MEMBERS = 8;
    private static final int NAMES = 5;
    private static final String NAME = "x";

    private Convergence() {}

    /**
     * Returns one array per simulation run. Each array holds the spread of the initial proposals, followed by the
     * spread after each exchange. All values are relative to the initial spread.
     */
    static List<double[]> runs(AgreementKind<?> kind, double loss) {
        List<double[]> all = new ArrayList<>();
        for (int seed = 1; seed <= RUNS; seed++) {
            all.add(run(kind, loss, seed));
        }
        return all;
    }

    private static double[] run(AgreementKind<?> kind, double loss, long seed) {
        Cluster cluster = new Cluster(MEMBERS, seed);
        cluster.nodes.forEach(node -> node.api().register("third", Convergence::third));
        cluster.settled(cluster.at(0).open(NAME, kind));
        cluster.conditions = new Cluster.NetworkConditions(loss, Cluster.GAP * 9 / 10);
        SeededRandom random = new SeededRandom(seed);
        for (int i = 0; i < MEMBERS; i++) {
            propose(cluster.nodes.get(i), kind, i, random);
        }
        double[] spreads = new double[EXCHANGES + 1];
        for (int exchange = 0; exchange <= EXCHANGES; exchange++) {
            cluster.pass(exchange == 0 ? 0 : Cluster.GAP);
            spreads[exchange] = kind instanceof MaxMap ? lacking(cluster) : spread(cluster);
        }
        double first = spreads[0];
        for (int exchange = 0; exchange <= EXCHANGES; exchange++) {
            spreads[exchange] /= first;
        }
        return spreads;
    }

    /** Returns the value that is one third of the way from {@code own} to the mean of the other members' values. */
    private static double third(double own, double[] others) {
        double sum = 0;
        for (double other : others) {
            sum += other;
        }
        return own + (sum / others.length - own) / 3;
    }

    @SuppressWarnings("unchecked")
    private static void propose(Cluster.Node node, AgreementKind<?> kind, int member, SeededRandom random) {
        if (kind instanceof MaxMap join) {
            Map<String, Long> names = new HashMap<>();
            for (int i = 0; i < NAMES; i++) {
                names.put(member + "." + i, 1L);
            }
            node.api().propose(NAME, join, names);
        } else {
            // The first two members propose 0 and 1, so that all runs start with the same spread.
            double value = member < 2 ? member : random.between(0, 1_000_000) / 1e6;
            node.api().propose(NAME, (AgreementKind<Double>) kind, value);
        }
    }

    private static GossipExchange exchange(Cluster.Node node) {
        return node.machine.state().named(NAME).orElseThrow().exchange();
    }

    private static ByteReader said(Cluster.Node node) {
        ByteWriter out = new ByteWriter();
        exchange(node).writeMessage(out);
        return ByteReader.of(out.buffer());
    }

    /** The difference between the greatest and the smallest value that a member holds. */
    private static double spread(Cluster cluster) {
        double[] held = cluster.nodes.stream()
                .mapToDouble(node -> NumberReport.read(said(node)).value())
                .sorted()
                .toArray();
        return held[held.length - 1] - held[0];
    }

    /** Returns the fraction of all proposed map keys that a member has not received yet, averaged over the members. */
    private static double lacking(Cluster cluster) {
        double names = cluster.nodes.stream()
                .mapToInt(node ->
                        LatticeElement.read(said(node)).value(new MaxMap()).size())
                .sum();
        return 1 - names / MEMBERS / (MEMBERS * NAMES);
    }

    /** Returns, for each exchange, the median spread across all runs. */
    static double[] median(List<double[]> runs) {
        double[] median = new double[EXCHANGES + 1];
        for (int exchange = 0; exchange <= EXCHANGES; exchange++) {
            int at = exchange;
            median[exchange] =
                    runs.stream().mapToDouble(run -> run[at]).sorted().toArray()[runs.size() / 2];
        }
        return median;
    }
}
