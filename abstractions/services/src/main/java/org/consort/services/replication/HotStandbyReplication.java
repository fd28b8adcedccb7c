package org.consort.services.replication;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Hot standby: the primary executes the calls in the log that have no outcome yet. It writes their outcomes, with the
 * changes of the state, to the log before any caller gets an answer.
 *
 * <p>The primary is the longest-serving replica. A new <em>term</em> begins whenever the primary changes, and the
 * outcomes of a term are numbered. All members ignore an outcome that is ordered after its term has ended. The next
 * primary executes those calls again, on a state that does not include their effects.
 */
final class HotStandbyReplication implements Replication {

    private static final int OPEN_CALLS = 1 << 10;
    private static final int OPEN_BYTES = 16 << 20;
    private static final int BATCH_CALLS = 256;
    private static final int BATCH_BYTES = 1 << 20;

    private final ReplicationContext context;
    private final TreeMap<Long, ServiceCall> open = new TreeMap<>();
    private Optional<MemberId> primary = Optional.empty();
    private long term;
    private long number;
    private long openBytes;
    private boolean trying;

    HotStandbyReplication(ReplicationContext context) {
        this.context = context;
    }

    @Override
    public void ordered(ServiceCall call) {
        int bytes = call.request().remaining();
        if (open.size() >= OPEN_CALLS || openBytes + bytes > OPEN_BYTES) {
            context.refuse(open.size() + " calls are waiting for the primary, " + primary.orElseThrow());
            return;
        }
        open.put(call.index(), call);
        openBytes += bytes;
        attempt();
    }

    /**
     * Executes the next batch of calls, but only when the outcome of the previous batch is in the log. The object is
     * therefore at most one batch ahead of the log.
     */
    private void attempt() {
        if (trying || open.isEmpty() || !isPrimary()) {
            return;
        }
        List<ServiceCall> batch = new ArrayList<>();
        int bytes = 0;
        for (ServiceCall call : open.values()) {
            bytes += call.request().remaining();
            if (!batch.isEmpty() && (batch.size() == BATCH_CALLS || bytes > BATCH_BYTES)) {
                break;
            }
            batch.add(call);
        }
        trying = true;
        context.attempt(batch);
    }

    private boolean isPrimary() {
        return primary.filter(context.self()::equals).isPresent();
    }

    @Override
    public void attempted(SpeculativeResult attempt) {
        ByteWriter out = new ByteWriter().putLong(term).putLong(number + 1);
        out.putFlag(attempt.change().whole()).putBytes(attempt.change().bytes());
        for (int i = 0; i < attempt.calls().size(); i++) {
            out.putLong(attempt.calls().get(i).index())
                    .putBytes(attempt.results().get(i));
        }
        context.send(out.buffer());
    }

    @Override
    public void received(MemberId by, ByteReader message, long index) {
        if (primary.filter(by::equals).isEmpty() || message.getLong() != term || message.getLong() != number + 1) {
            return;
        }
        StateChange change = new StateChange(message.getFlag(), message.getBytesView(StateChange.MAX_BYTES));
        List<Long> calls = new ArrayList<>();
        List<ByteBuffer> results = new ArrayList<>();

        while (message.hasRemaining()) {
            calls.add(message.getLong());
            results.add(message.getBytesView(2 * ServiceCall.MAX_RESULT_BYTES));
        }

        number++;
        trying = trying && !isPrimary();
        context.apply(change, index, isPrimary());
        for (int i = 0; i < calls.size(); i++) {
            ServiceCall call = open.remove(calls.get(i));
            if (call != null) {
                openBytes -= call.request().remaining();
                context.answer(call.index(), results.get(i));
            }
        }
        attempt();
    }

    /**
     * Gives up the calls that the lost primary had taken over from another one, and all calls if no replica is left.
     */
    @Override
    public List<Long> replicaLost(List<MemberId> remaining) {
        if (primary.filter(remaining::contains).isPresent()) {
            return List.of();
        }
        Map<Long, ServiceCall> suspects = remaining.isEmpty() ? open : open.headMap(term);
        List<Long> calls = List.copyOf(suspects.keySet());
        suspects.values().forEach(call -> openBytes -= call.request().remaining());
        suspects.clear();
        return calls;
    }

    @Override
    public void changed(List<MemberId> replicas, List<MemberId> present, long index) {
        Optional<MemberId> next = replicas.stream().findFirst();
        if (!next.equals(primary)) {
            if (trying) {
                trying = false;
                context.discardAttempt();
            }
            primary = next;
            term = index;
            number = 0;
        }
        attempt();
    }

    @Override
    public void save(ByteWriter out) {
        out.putLong(term);
        out.putLong(number);
        out.putList(primary.stream().toList(), ByteWriter::putId);
        out.putInt(open.size());
        for (ServiceCall call : open.values()) {
            out.putLong(call.index());
            out.putId(call.origin());
            out.putBytes(call.request());
        }
    }

    @Override
    public void restore(ByteReader in) {
        term = in.getLong();
        number = in.getLong();
        primary = in.getList(1, ByteReader::getId).stream().findFirst();
        for (int left = in.getInt(0, OPEN_CALLS); left > 0; left--) {
            long index = in.getLong();
            ServiceCall call =
                    new ServiceCall(index, in.getId(), ByteBuffer.wrap(in.getBytes(ServiceCall.MAX_REQUEST_BYTES)));
            open.put(index, call);
            openBytes += call.request().remaining();
        }
    }
}
