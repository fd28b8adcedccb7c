package org.consort.equilibrium.machine;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The reports of the members of a view for one agreement on a number, the oldest member's first. */
final class NumberTable extends HeldValue {

    /**
     * The precision for computing the mean. It has more than twice the digits of a double, so rounding the result a
     * second time makes no difference.
     */
    private static final MathContext DIGITS = new MathContext(40);

    private final List<NumberReport> reports;

    NumberTable(List<NumberReport> reports) {
        this.reports = List.copyOf(reports);
    }

    static NumberTable read(ByteReader in) {
        return new NumberTable(in.getList(Limits.ROWS, NumberReport::read));
    }

    @Override
    void write(ByteWriter out) {
        out.putInt(reports.size());
        reports.forEach(report -> report.write(out));
    }

    /** Whether any member holds a value. */
    boolean isHeld() {
        return reports.stream().anyMatch(NumberReport::holds);
    }

    /**
     * Returns the mean of the proposals for an average, or the midpoint of the held values for the other kinds. Members
     * with the same table get the same value.
     */
    @Override
    Double value(AgreementKind<?> kind) {
        if (kind instanceof Average && contributors() > 0) {
            return mean();
        }
        return middle(least(), greatest());
    }

    /** The mean of the proposals: computed exactly and rounded once, so the order of the members does not matter. */
    double mean() {
        BigDecimal sum = BigDecimal.ZERO;
        for (NumberReport report : reports) {
            sum = report.proposed() ? sum.add(new BigDecimal(report.input())) : sum;
        }
        return sum.divide(BigDecimal.valueOf(contributors()), DIGITS).doubleValue();
    }

    /** Returns the midpoint of two numbers, without overflow. The result always lies between them. */
    static double middle(double least, double greatest) {
        double middle = least / 2 + greatest / 2;
        return Math.min(greatest, Math.max(least, middle));
    }

    double least() {
        return reports.stream()
                .filter(NumberReport::holds)
                .mapToDouble(NumberReport::value)
                .min()
                .orElse(0);
    }

    double greatest() {
        return reports.stream()
                .filter(NumberReport::holds)
                .mapToDouble(NumberReport::value)
                .max()
                .orElse(0);
    }

    @Override
    double spread() {
        return greatest() - least();
    }

    @Override
    int contributors() {
        return (int) reports.stream().filter(NumberReport::proposed).count();
    }
}
