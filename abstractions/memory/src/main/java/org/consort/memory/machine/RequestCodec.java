package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.models.Names;
import org.consort.spi.ByteWriter;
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

    private static final int NAME = 1 + Names.LIMIT;
    private static final int RUN = Long.BYTES + Integer.BYTES;
    private static final int GROUP = Long.BYTES + Integer.BYTES;
    private static final int ATOMIC = 2 + 4 * Long.BYTES;

    private RequestCodec() {}

    /**
     * Encodes a write request: the written byte ranges, grouped by region, followed by the atomic operation if there is
     * one.
     */
    static ByteBuffer write(long token, ReleasedWrites publication) {
        return write(token, publication.runs(), publication.atomic());
    }

    static ByteBuffer write(long token, List<WrittenRange> runs, Optional<AtomicOperation> atomic) {
        List<List<WrittenRange>> groups = groups(runs);
        int size = 1 + Long.BYTES + Integer.BYTES + groups.size() * GROUP + 1 + ATOMIC;
        for (WrittenRange run : runs) {
            size += RUN + run.bytes().length;
        }
        ByteWriter out = new ByteWriter(size).putByte(WRITE).putLong(token).putInt(groups.size());
        for (List<WrittenRange> group : groups) {
            out.putLong(group.get(0).region()).putInt(group.size());
            group.forEach(run -> out.putLong(run.offset()).putBytes(run.bytes()));
        }
        atomic.ifPresentOrElse(operation -> write(out, operation), () -> out.putByte(0));
        return out.buffer();
    }

    private static void write(ByteWriter out, AtomicOperation atomic) {
        out.putByte(1 + atomic.kind().ordinal())
                .putLong(atomic.region())
                .putLong(atomic.offset())
                .putByte(atomic.type().ordinal())
                .putLong(atomic.expected())
                .putLong(atomic.operand());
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
     * Encodes a request to create a region.
     *
     * @param limitBytes maximum total size of all regions, as configured at the member that sends the request
     */
    static ByteBuffer create(String region, long sizeBytes, long limitBytes) {
        return Names.write(new ByteWriter(1 + NAME + 2 * Long.BYTES).putByte(CREATE), region)
                .putLong(sizeBytes)
                .putLong(limitBytes)
                .buffer();
    }

    static ByteBuffer drop(String region) {
        return Names.write(new ByteWriter(1 + NAME).putByte(DROP), region).buffer();
    }

    /**
     * Encodes the arrival of a party at a barrier.
     *
     * @param givenUp the tokens of this member's earlier arrivals whose callers have stopped waiting, and which must no
     *     longer be counted
     */
    static ByteBuffer arrive(long token, String barrier, int parties, List<Long> givenUp) {
        ByteWriter out = Names.write(
                        new ByteWriter(1 + NAME + 2 * Integer.BYTES + (1 + givenUp.size()) * Long.BYTES)
                                .putByte(ARRIVE)
                                .putLong(token),
                        barrier)
                .putInt(parties)
                .putInt(givenUp.size());
        givenUp.forEach(out::putLong);
        return out.buffer();
    }

    static ByteBuffer withdraw(String barrier) {
        return Names.write(new ByteWriter(1 + NAME).putByte(WITHDRAW), barrier).buffer();
    }

    /** Encodes a request to remove the sender's arrival that has the given log index. */
    static ByteBuffer abandon(String barrier, long arrival) {
        return Names.write(new ByteWriter(1 + NAME + Long.BYTES).putByte(ABANDON), barrier)
                .putLong(arrival)
                .buffer();
    }
}
