package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Passive replication with checkpoints: an example of a third-party replication algorithm. The first replica executes
 * the calls, and sends its state only after several batches. A replica that takes over executes the calls since the
 * last checkpoint again.
 */
final class PassiveWithCheckpoints implements ReplicationAlgorithm {

    private static final int EVERY = 4;

    @Override
    public String name() {
        return "passive";
    }

    @Override
    public boolean isActive() {
        return false;
    }

    @Override
    public Replication create(ReplicationContext context) {
        return new Passive(context);
    }

    private static final class Passive implements Replication {
        private final ReplicationContext context;
        private final TreeMap<Long, ServiceCall> open = new TreeMap<>();
        private final TreeMap<Long, ServiceCall> since = new TreeMap<>();
        private List<MemberId> replicas = List.of();
        private long term;
        private long number;
        private boolean trying;
        private boolean fresh = true;

        Passive(ReplicationContext context) {
            this.context = context;
        }

        @Override
        public void ordered(ServiceCall call) {
            open.put(call.index(), call);
            attempt();
        }

        private boolean isFirst() {
            return !replicas.isEmpty() && replicas.get(0).equals(context.self());
        }

        private void attempt() {
            if (isFirst() && !trying && !open.isEmpty()) {
                TreeMap<Long, ServiceCall> batch = new TreeMap<>(open);
                if (fresh) {
                    batch.putAll(since);
                }
                trying = true;
                fresh = false;
                context.attempt(List.copyOf(batch.values()));
            }
        }

        @Override
        public void attempted(SpeculativeResult attempt) {
            boolean full = (number + 1) % EVERY == 0 && attempt.change().whole();
            ByteWriter out = new ByteWriter().putLong(term).putFlag(full);
            out.putBytes((full ? attempt.change() : StateChange.NONE).bytes());
            for (int i = 0; i < attempt.calls().size(); i++) {
                out.putLong(attempt.calls().get(i).index())
                        .putBytes(attempt.results().get(i));
            }
            context.send(out.buffer());
        }

        @Override
        public void received(MemberId by, ByteReader message, long index) {
            if (message.getLong() != term || !replicas.get(0).equals(by)) {
                return;
            }
            boolean full = message.getFlag();
            ByteBuffer state = message.getBytesView(StateChange.MAX_BYTES);
            number++;
            trying = false;
            while (message.hasRemaining()) {
                ServiceCall call = open.remove(message.getLong());
                ByteBuffer result = message.getBytesView(ServiceCall.MAX_RESULT_BYTES);
                if (call != null) {
                    since.put(call.index(), call);
                    context.answer(call.index(), result);
                }
            }
            if (full) {
                since.clear();
            }
            context.apply(full ? new StateChange(true, state) : StateChange.NONE, index, isFirst());
            attempt();
        }

        @Override
        public void changed(List<MemberId> now, List<MemberId> present, long index) {
            if (!now.stream().findFirst().equals(replicas.stream().findFirst())) {
                term = index;
                trying = false;
                fresh = true;
                context.discardAttempt();
            }
            replicas = now;
            attempt();
        }

        @Override
        public void save(ByteWriter out) {
            out.putLong(term);
            out.putLong(number);
            for (Map<Long, ServiceCall> calls : List.of(open, since)) {
                out.putInt(calls.size());
                for (ServiceCall call : calls.values()) {
                    out.putLong(call.index()).putBytes(call.request());
                }
            }
        }

        @Override
        public void restore(ByteReader in) {
            term = in.getLong();
            number = in.getLong();
            for (Map<Long, ServiceCall> calls : List.of(open, since)) {
                for (int left = in.getInt(); left > 0; left--) {
                    long index = in.getLong();
                    byte[] request = in.getBytes(ServiceCall.MAX_REQUEST_BYTES);
                    calls.put(index, new ServiceCall(index, new MemberId("somebody", 0), ByteBuffer.wrap(request)));
                }
            }
            replicas = new ArrayList<>();
        }
    }
}
