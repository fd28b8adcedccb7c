package org.consort.services.machine;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Passive replication with checkpoints: an example of an algorithm that others could write. The first replica executes the calls, and sends its state
 * only after several batches. A replica that takes over executes the calls since the last checkpoint again.
 */
final class PassiveWithCheckpoints implements ReplicationAlgorithm {

    private static final int EVERY = 4;

    @Override
    public String name() {
        return "passive";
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
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeLong(term);
                byte[] state = new byte[full ? attempt.change().bytes().remaining() : 0];
                attempt.change().bytes().get(state);
                out.writeBoolean(full);
                out.writeInt(state.length);
                out.write(state);
                for (int i = 0; i < attempt.calls().size(); i++) {
                    byte[] result = new byte[attempt.results().get(i).remaining()];
                    attempt.results().get(i).duplicate().get(result);
                    out.writeLong(attempt.calls().get(i).index());
                    out.writeInt(result.length);
                    out.write(result);
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            context.send(ByteBuffer.wrap(bytes.toByteArray()));
        }

        @Override
        public void received(MemberId by, ByteBuffer message, long index) {
            if (message.getLong() != term || !replicas.get(0).equals(by)) {
                return;
            }
            boolean full = message.get() == 1;
            ByteBuffer state = slice(message);
            number++;
            trying = false;
            while (message.hasRemaining()) {
                ServiceCall call = open.remove(message.getLong());
                ByteBuffer result = slice(message);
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

        private static ByteBuffer slice(ByteBuffer in) {
            int length = in.getInt();
            ByteBuffer slice = in.slice(in.position(), length);
            in.position(in.position() + length);
            return slice;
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
        public void save(DataOutput out) throws IOException {
            out.writeLong(term);
            out.writeLong(number);
            for (Map<Long, ServiceCall> calls : List.of(open, since)) {
                out.writeInt(calls.size());
                for (ServiceCall call : calls.values()) {
                    byte[] request = new byte[call.request().remaining()];
                    call.request().get(request);
                    out.writeLong(call.index());
                    out.writeInt(request.length);
                    out.write(request);
                }
            }
        }

        @Override
        public void restore(DataInput in) throws IOException {
            term = in.readLong();
            number = in.readLong();
            for (Map<Long, ServiceCall> calls : List.of(open, since)) {
                for (int left = in.readInt(); left > 0; left--) {
                    long index = in.readLong();
                    byte[] request = new byte[in.readInt()];
                    in.readFully(request);
                    calls.put(index, new ServiceCall(index, new MemberId("somebody", 0), ByteBuffer.wrap(request)));
                }
            }
            replicas = new ArrayList<>();
        }
    }
}
