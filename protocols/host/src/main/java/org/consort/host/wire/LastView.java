package org.consort.host.wire;

import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * What a node keeps on disk of the last view that its member was in.
 *
 * @param report what the other members have to know if this node crashes
 * @param others names of the other members, and of those that the group continued without although they may be alive
 * @param addresses of all these, each with the name of its transport
 */
public record LastView(CrashReport report, List<String> others, List<String> addresses) {

    /** Copies the lists. */
    public LastView {
        others = List.copyOf(others);
        addresses = List.copyOf(addresses);
    }

    /** Appends it. */
    public ByteWriter write(ByteWriter out) {
        report.write(out);
        ViewCodec.texts(out, others);
        ViewCodec.texts(out, addresses);
        return out;
    }

    /**
     * Reads one.
     *
     * @throws MalformedException if it is malformed
     */
    public static LastView read(ByteReader in) {
        LastView read = new LastView(CrashReport.read(in), ViewCodec.texts(in), ViewCodec.texts(in));
        in.atEnd();
        return read;
    }
}
