package org.consort.services.replication;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;

/** Counts calls, and sets the marks at which members compare their results. The marks are the same at every member. */
final class ComparisonMarks {

    private static final int EVERY_CALLS = 64;
    private static final int EVERY_BYTES = 1 << 20;

    /** Number of marks that are kept: as many as an object can be behind without being demoted. */
    private static final int KEPT = 1 << 10;

    /** Number and size of all calls up to a mark. */
    record Mark(long calls, long bytes) {
        static final Mark NONE = new Mark(0, 0);
    }

    private final TreeMap<Long, Mark> kept = new TreeMap<>();
    private Mark last = Mark.NONE;
    private long calls;
    private long bytes;

    long calls() {
        return calls;
    }

    long bytes() {
        return bytes;
    }

    void count(ServiceCall call) {
        calls++;
        bytes += call.request().remaining();
        if (calls - last.calls() >= EVERY_CALLS || bytes - last.bytes() >= EVERY_BYTES) {
            last = new Mark(calls, bytes);
            kept.put(call.index(), last);
            if (kept.size() > KEPT) {
                kept.pollFirstEntry();
            }
        }
    }

    boolean isMark(long call) {
        return kept.containsKey(call);
    }

    Optional<Mark> at(long call) {
        return Optional.ofNullable(kept.get(call));
    }

    void save(ByteWriter out) {
        out.putLong(calls);
        out.putLong(bytes);
        write(out, last);
        out.putInt(kept.size());
        for (Map.Entry<Long, Mark> each : kept.entrySet()) {
            out.putLong(each.getKey());
            write(out, each.getValue());
        }
    }

    void restore(ByteReader in) {
        calls = in.getLong();
        bytes = in.getLong();
        last = read(in);
        for (int left = in.getInt(0, KEPT); left > 0; left--) {
            kept.put(in.getLong(), read(in));
        }
    }

    static void write(ByteWriter out, Mark mark) {
        out.putLong(mark.calls());
        out.putLong(mark.bytes());
    }

    static Mark read(ByteReader in) {
        return new Mark(in.getLong(), in.getLong());
    }
}
