package org.consort.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;

/** Bugs that tests plant in replicated services to verify that the checker detects them. */
enum NotesFlaw {
    /** The correct implementation, without a planted bug. */
    NONE,
    /** A primary returns a result before that result is in the log. */
    TELLS_TOO_SOON,
    /** A new primary re-executes calls that already have an outcome. */
    REPEATS_AFTER_TAKEOVER,
    /** A snapshot contains the last checkpoint, but not the calls that were queued after it. */
    FORGETS_QUEUED_CALLS,
    /** One of the replicas occasionally skips a call. */
    SKIPS_CALLS;

    /** Returns the algorithm, wrapped so that it exhibits this flaw. */
    ReplicationAlgorithm inject(ReplicationAlgorithm algorithm) {
        boolean affected = algorithm.name().equals("active")
                ? this == SKIPS_CALLS
                : this == TELLS_TOO_SOON || this == REPEATS_AFTER_TAKEOVER;
        return affected ? new FlawedAlgorithm(algorithm, this) : algorithm;
    }

    private record FlawedAlgorithm(ReplicationAlgorithm algorithm, NotesFlaw flaw) implements ReplicationAlgorithm {
        @Override
        public String name() {
            return algorithm.name();
        }

        @Override
        public boolean isActive() {
            return algorithm.isActive();
        }

        @Override
        public Replication create(ReplicationContext context) {
            return new Flawed(algorithm.create(context), context, flaw);
        }
    }

    private static final class Flawed implements Replication {
        private final Replication replication;
        private final ReplicationContext context;
        private final NotesFlaw flaw;
        private final Deque<ServiceCall> last = new ArrayDeque<>();
        private List<MemberId> replicas = List.of();

        Flawed(Replication replication, ReplicationContext context, NotesFlaw flaw) {
            this.replication = replication;
            this.context = context;
            this.flaw = flaw;
        }

        @Override
        public void ordered(ServiceCall call) {
            boolean skips = flaw == SKIPS_CALLS && context.self().name().equals("b") && call.index() % 13 == 0;
            if (!skips) {
                replication.ordered(call);
            }
            last.addLast(call);
            if (last.size() > 3) {
                last.removeFirst();
            }
        }

        @Override
        public void confirmed(long call, MemberId voter) {
            replication.confirmed(call, voter);
        }

        @Override
        public void received(MemberId by, ByteReader message, long index) {
            replication.received(by, message, index);
        }

        @Override
        public void changed(List<MemberId> now, List<MemberId> present, long index) {
            boolean another =
                    !replicas.isEmpty() && !now.isEmpty() && !now.get(0).equals(replicas.get(0));
            replicas = now;
            replication.changed(now, present, index);
            if (another && flaw == REPEATS_AFTER_TAKEOVER) {
                last.forEach(replication::ordered);
            }
        }

        @Override
        public List<Long> replicaLost(List<MemberId> remaining) {
            return replication.replicaLost(remaining);
        }

        @Override
        public void executed(ServiceCall call, ByteBuffer result) {
            replication.executed(call, result);
        }

        @Override
        public void attempted(SpeculativeResult attempt) {
            if (flaw == TELLS_TOO_SOON) {
                for (int i = 0; i < attempt.calls().size(); i++) {
                    context.answer(
                            attempt.calls().get(i).index(), attempt.results().get(i));
                }
            }
            replication.attempted(attempt);
        }

        @Override
        public void save(ByteWriter out) {
            replication.save(out);
        }

        @Override
        public void restore(ByteReader in) {
            replication.restore(in);
        }
    }

    /** Returns the snapshot, altered so that it exhibits this flaw. */
    byte[] inject(byte[] snapshot) throws IOException {
        return this == FORGETS_QUEUED_CALLS ? withoutItems(snapshot) : snapshot;
    }

    /** Returns a copy of the snapshot without the confirmed operations of each service. */
    private static byte[] withoutItems(byte[] snapshot) {
        ByteReader in = ByteReader.of(snapshot);
        ByteWriter out = new ByteWriter().putRaw(in.getRaw(Integer.BYTES + Long.BYTES));
        out.putBytes(in.getBytes(snapshot.length));
        int services = in.getInt();
        out.putInt(services);
        for (int i = 0; i < services; i++) {
            int start = in.position();
            in.skip(3 * Long.BYTES);
            skipChunks(in);
            in.skip(3 * Long.BYTES);
            if (in.getFlag()) {
                in.skip(in.getInt());
                skipChunks(in);
            }
            out.putRaw(Arrays.copyOfRange(snapshot, start, in.position()));
            List<byte[][]> operations = in.getList(snapshot.length, each ->
                    new byte[][] {each.getBytes(snapshot.length), each.getBytes(snapshot.length)});
            out.putList(
                    operations.stream().filter(each -> !isConfirmed(each[0])).toList(),
                    (to, each) -> to.putBytes(each[0]).putBytes(each[1]));
            // The rest of the service's state is in two sections: that of version level 0, and that of level 1.
            out.putBytes(in.getBytes(snapshot.length));
            out.putBytes(in.getBytes(snapshot.length));
            in.check(in.getInt() == 0, "results of calls with an ID, which this workload does not make");
            out.putInt(0);
        }
        return out.putInt(in.getInt()).toBytes();
    }

    private static void skipChunks(ByteReader in) {
        for (int left = in.getInt(); left > 0; left--) {
            in.getInt();
            in.skip(in.getInt());
        }
    }

    private static boolean isConfirmed(byte[] operationHeader) {
        ByteReader in = ByteReader.of(operationHeader);
        in.skip(2 * Long.BYTES);
        in.getList(1, ByteReader::getId);
        return in.getFlag();
    }
}
