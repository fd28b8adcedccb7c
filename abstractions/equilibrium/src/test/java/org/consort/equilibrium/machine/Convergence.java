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
 * Simulates agreements of eight members, and measures how far apart they are after each exchange. The picture in the
 * documentation shows the results.
 */
final class Convergence {

    static final int EXCHANGES = 12;
    static final int RUNS = 31;
    static final double EPSILON = 0.001;

    private static final int MEMBERS = 8;
    private static final int NAMES = 5;
    private static final String NAME = "x";

    private Convergence() {}

    /** The spread of each run after each exchange, relative to the spread of the proposals, which comes first. */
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

    /** Moves a third of the way towards the mean of the others. */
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
            // The outermost values are 0 and 1, so that all runs begin with the same spread.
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

    /** How many of all names a member lacks, on average. */
    private static double lacking(Cluster cluster) {
        double names = cluster.nodes.stream()
                .mapToInt(node ->
                        LatticeElement.read(said(node)).value(new MaxMap()).size())
                .sum();
        return 1 - names / MEMBERS / (MEMBERS * NAMES);
    }

    /** The median of the runs after each exchange. */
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
