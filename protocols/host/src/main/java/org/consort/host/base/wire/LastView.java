package org.consort.host.base.wire;

import java.util.List;
import java.util.Map;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The record that a node keeps on disk about the last view that its member was in.
 *
 * @param report the crash report that the other members need if this node crashes
 * @param others the names of the other members, and of former members that the group has continued without although
 *     they may be alive
 * @param addresses the addresses of all these nodes, each with the name of its transport
 * @param reserved a part of the file format that has no meaning
 */
public record LastView(CrashReport report, List<String> others, List<String> addresses, Map<String, String> reserved) {

    public LastView {
        others = List.copyOf(others);
        addresses = List.copyOf(addresses);
    }

    public ByteWriter write(ByteWriter out) {
        report.write(out);
        ViewCodec.texts(out, others);
        ViewCodec.texts(out, addresses);
        return out.putTexts(reserved);
    }

    /**
     * Reads a last-view record.
     *
     * @throws MalformedException if the record is malformed
     */
    public static LastView read(ByteReader in) {
        LastView read = new LastView(CrashReport.read(in), ViewCodec.texts(in), ViewCodec.texts(in), in.getTexts());
        in.atEnd();
        return read;
    }
}
