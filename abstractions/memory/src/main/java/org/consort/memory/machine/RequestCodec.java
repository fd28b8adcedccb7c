package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.memory.WrittenRange;

/** Encodes requests as log entries. The first byte is the kind of request. */
final class RequestCodec {

    static final int WRITE = 1;
    static final int CREATE = 2;
    static final int DROP = 3;
    static final int ARRIVE = 4;
    static final int WITHDRAW = 5;
    static final int ABANDON = 6;

    private static final int NAME = 1 + Limits.NAME_BYTES;
    private static final int RUN = Long.BYTES + Integer.BYTES;
    private static final int GROUP = Long.BYTES + Integer.BYTES;
    private static final int ATOMIC = 2 + 4 * Long.BYTES;

    private RequestCodec() {}

    /** Writes runs, region by region, and an atomic operation after them. */
    static ByteBuffer write(long token, ReleasedWrites publication) {
        return write(token, publication.runs(), publication.atomic());
    }

    static ByteBuffer write(long token, List<WrittenRange> runs, Optional<AtomicOperation> atomic) {
        List<List<WrittenRange>> groups = groups(runs);
        int size = 1 + Long.BYTES + Integer.BYTES + groups.size() * GROUP + 1 + ATOMIC;
        for (WrittenRange run : runs) {
            size += RUN + run.bytes().length;
        }
        RequestWriter out = new RequestWriter(size).u8(WRITE).i64(token).i32(groups.size());
        for (List<WrittenRange> group : groups) {
            out.i64(group.get(0).region()).i32(group.size());
            group.forEach(run -> out.i64(run.offset()).i32(run.bytes().length).raw(run.bytes()));
        }
        atomic.ifPresentOrElse(operation -> write(out, operation), () -> out.u8(0));
        return out.done();
    }

    private static void write(RequestWriter out, AtomicOperation atomic) {
        out.u8(1 + atomic.kind().ordinal())
                .i64(atomic.region())
                .i64(atomic.offset())
                .u8(atomic.type().ordinal())
                .i64(atomic.expected())
                .i64(atomic.operand());
    }

    private static List<List<WrittenRange>> groups(List<WrittenRange> runs) {
        List<List<WrittenRange>> groups = new ArrayList<>(1);
        for (WrittenRange run : runs) {
            List<WrittenRange> last = groups.isEmpty() ? List.of() : groups.get(groups.size() - 1);
            if (last.isEmpty() || last.get(0).region() != run.region()) {
                last = new ArrayList<>();
                groups.add(last);
            }
            last.add(run);
        }
        return groups;
    }

    /**
     * Creates a region.
     *
     * @param limitBytes maximum total size of all regions, as configured at the member that sends the request
     */
    static ByteBuffer create(String region, long sizeBytes, long limitBytes) {
        return new RequestWriter(1 + NAME + 2 * Long.BYTES)
                .u8(CREATE)
                .name(region)
                .i64(sizeBytes)
                .i64(limitBytes)
                .done();
    }

    static ByteBuffer drop(String region) {
        return new RequestWriter(1 + NAME).u8(DROP).name(region).done();
    }

    /** @param givenUp the tokens of earlier arrivals of this member that no longer count */
    static ByteBuffer arrive(long token, String barrier, int parties, List<Long> givenUp) {
        RequestWriter out = new RequestWriter(1 + NAME + 2 * Integer.BYTES + (1 + givenUp.size()) * Long.BYTES)
                .u8(ARRIVE)
                .i64(token)
                .name(barrier)
                .i32(parties)
                .i32(givenUp.size());
        givenUp.forEach(out::i64);
        return out.done();
    }

    static ByteBuffer withdraw(String barrier) {
        return new RequestWriter(1 + NAME).u8(WITHDRAW).name(barrier).done();
    }

    /** Removes the sender's arrival with this index, for which no caller waits any more. */
    static ByteBuffer abandon(String barrier, long arrival) {
        return new RequestWriter(1 + NAME + Long.BYTES)
                .u8(ABANDON)
                .name(barrier)
                .i64(arrival)
                .done();
    }
}
