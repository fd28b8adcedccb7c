package org.consort.equilibrium.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The number that one member holds, as it reports it to the other members. Negative zero is normalized to positive
 * zero.
 *
 * @param number the sequence number of the report; a higher number supersedes a lower one
 * @param proposed whether the member has proposed something itself
 * @param input the member's last proposal; 0 if it has none
 * @param holds whether the member holds a value
 * @param value the value that it holds; 0 if it holds none
 */
record NumberReport(long number, boolean proposed, double input, boolean holds, double value) {

    private static final int PROPOSED = 1;
    private static final int HOLDS = 2;

    /** The placeholder for a member from which no report has been received yet. */
    static final NumberReport SILENT = new NumberReport(0, false, 0, false, 0);

    static NumberReport read(ByteReader in) {
        long number = in.getLong(0, Long.MAX_VALUE);
        int flags = in.getByte();
        NumberReport report = new NumberReport(
                number, (flags & PROPOSED) != 0, in.getFiniteDouble(), (flags & HOLDS) != 0, in.getFiniteDouble());
        if (flags > (PROPOSED | HOLDS) || !report.proposed && report.input != 0 || !report.holds && report.value != 0) {
            throw new MalformedException("an invalid report: " + report);
        }
        return report;
    }

    void write(ByteWriter out) {
        out.putLong(number)
                .putByte((proposed ? PROPOSED : 0) | (holds ? HOLDS : 0))
                .putDouble(input)
                .putDouble(value);
    }

    /** Returns true if the member holds the number that it has proposed. */
    boolean isProposal() {
        return proposed && holds && value == input;
    }

    NumberReport propose(double x) {
        return new NumberReport(number, true, x + 0.0, holds, value);
    }

    NumberReport hold(double x) {
        return new NumberReport(number, proposed, input, true, x + 0.0);
    }

    NumberReport holdNothing() {
        return new NumberReport(number, proposed, input, false, 0);
    }

    NumberReport next() {
        return new NumberReport(number + 1, proposed, input, holds, value);
    }
}
