package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.sequencer.SequencerFactory;
import com.example.token.TokenFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ProtocolCosts;
import org.junit.jupiter.api.Test;

/**
 * Checks that the documentation page of each protocol shows the simulator's current figures beside the formulas, and
 * that the figures agree with the formulas.
 */
class ProtocolPagesTest {

    private static final List<Integer> SIZES = List.of(3, 5, 8, 16);

    /** The relative tolerance for the number of frames, because a leader's heartbeats add a few frames. */
    private static final double FRAMES_TOLERANCE = 0.01;

    /**
     * The most header bytes allowed per frame. The formulas count only copies of the message, whereas the simulator
     * also counts the protocol's headers.
     */
    private static final int HEADER_LIMIT_BYTES = 128;

    private static final double SHARE_TOLERANCE = 0.03;

    /** A formula as the page prints it, and as a function of the number of members. */
    private record Formula(String text, DoubleUnaryOperator function) {
        double at(int members) {
            return function.applyAsDouble(members);
        }
    }

    private record Formulas(Formula frames, Formula bytes, Formula share, Formula hops) {}

    private static final Formula ONE_COPY_EACH = new Formula("(n − 1) m", n -> (n - 1) * ProtocolCosts.MESSAGE_BYTES);
    private static final Formula EQUAL_SHARES = new Formula("1/n", n -> 1 / n);

    @Test
    void documented_costs_of_the_ring_protocol_match_the_simulator() throws IOException {
        check(
                "docs/internals/ring.md",
                own("ring"),
                new Formulas(
                        new Formula("(7n − 9)/2 − 1/n", n -> (7 * n - 9) / 2 - 1 / n),
                        ONE_COPY_EACH,
                        EQUAL_SHARES,
                        new Formula("2n − 1 − 1/n", n -> 2 * n - 1 - 1 / n)));
    }

    @Test
    void documented_costs_of_the_quorum_protocol_match_the_simulator() throws IOException {
        check(
                "docs/internals/quorum.md",
                own("quorum"),
                new Formulas(
                        new Formula("(k + 1/n)(n − 1)", n -> (steps(n) + 1 / n) * (n - 1)),
                        ONE_COPY_EACH,
                        new Formula("1 − 1/n", n -> 1 - 1 / n),
                        new Formula("k + 1 − 1/n", n -> steps(n) + 1 - 1 / n)));
    }

    /**
     * Returns the number of communication steps per message, which is k in the formulas. A group of three saves one
     * step, because its followers need no commit notification.
     */
    private static int steps(double members) {
        return members > 3 ? 3 : 2;
    }

    @Test
    void documented_costs_of_the_sequencer_protocol_match_the_simulator() throws IOException {
        check(
                "docs/templates/protocol/README.md",
                new SequencerFactory(),
                new Formulas(
                        new Formula("(3 + 1/n)(n − 1)", n -> (3 + 1 / n) * (n - 1)),
                        new Formula("(n − 1/n) m", n -> (n - 1 / n) * ProtocolCosts.MESSAGE_BYTES),
                        new Formula("n/(n + 1)", n -> n / (n + 1)),
                        new Formula("4 − 1/n", n -> 4 - 1 / n)));
    }

    @Test
    void documented_costs_of_the_token_protocol_match_the_simulator() throws IOException {
        check(
                "docs/templates/token/README.md",
                new TokenFactory(),
                new Formulas(
                        new Formula("(9/2 − 1/n)(n − 1)", n -> (4.5 - 1 / n) * (n - 1)),
                        ONE_COPY_EACH,
                        EQUAL_SHARES,
                        new Formula("(5/2 + 1/n)(n − 1)", n -> (2.5 + 1 / n) * (n - 1))));
    }

    private static ProtocolFactory own(String type) throws IOException {
        return ComparedProtocol.of(type).get(0).factory();
    }

    private static void check(String page, ProtocolFactory protocol, Formulas formulas) throws IOException {
        Map<Integer, ProtocolCosts> measured = new TreeMap<>();
        SIZES.forEach(members -> measured.put(members, ProtocolCosts.measure(protocol, members, 1)));
        measured.forEach((members, costs) -> assertAgreement(formulas, members, costs));

        String table = table(formulas, measured);
        assertTrue(
                Files.readString(Path.of("../..", page)).contains(table),
                () -> page + " does not show the current figures. If the change is intended, paste this:\n" + table);
    }

    private static void assertAgreement(Formulas formulas, int members, ProtocolCosts costs) {
        String what = " with " + members + " members: " + costs;
        double frames = formulas.frames().at(members);
        assertEquals(frames, costs.frames(), FRAMES_TOLERANCE * frames, "frames" + what);
        double headerBytes = (costs.bytes() - formulas.bytes().at(members)) / costs.frames();
        assertTrue(headerBytes >= 0 && headerBytes <= HEADER_LIMIT_BYTES, "bytes" + what);
        assertEquals(formulas.share().at(members), costs.busiestLinkShare(), SHARE_TOLERANCE, "share" + what);
        assertEquals(formulas.hops().at(members), costs.hops(), 1e-9, "hops" + what);
    }

    private static String table(Formulas formulas, Map<Integer, ProtocolCosts> measured) {
        return "| figure | formula" + cells(measured, (members, costs) -> "n = " + members)
                + "|---|---" + "|--:".repeat(measured.size()) + "|\n"
                + "| frames" + row(formulas.frames(), "%.1f", 1, measured, ProtocolCosts::frames)
                + "| bytes" + row(formulas.bytes(), "%,.0f", 1, measured, ProtocolCosts::bytes)
                + "| busiest link, %" + row(formulas.share(), "%.0f", 100, measured, ProtocolCosts::busiestLinkShare)
                + "| hops" + row(formulas.hops(), "%.1f", 1, measured, ProtocolCosts::hops)
                + "| pause after a crash, ms | none"
                + cells(measured, (members, costs) -> format("%.1f", costs.crashPauseNanos() / 1e6));
    }

    private static String row(
            Formula formula,
            String format,
            int scale,
            Map<Integer, ProtocolCosts> measured,
            ToDoubleFunction<ProtocolCosts> figure) {
        return " | " + formula.text()
                + cells(
                        measured,
                        (members, costs) -> format(format, scale * figure.applyAsDouble(costs)) + " ("
                                + format(format, scale * formula.at(members)) + ")");
    }

    private static String cells(Map<Integer, ProtocolCosts> measured, BiFunction<Integer, ProtocolCosts, String> cell) {
        return measured.entrySet().stream()
                .map(each -> cell.apply(each.getKey(), each.getValue()))
                .collect(Collectors.joining(" | ", " | ", " |\n"));
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
