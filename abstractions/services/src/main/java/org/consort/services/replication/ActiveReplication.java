package org.consort.services.replication;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;

/**
 * Active replication: every object executes every call, in the order of the log. A replica answers the callers at its
 * own member. The longest-serving replica, the <em>speaker</em>, answers all other callers, through the log. It also
 * takes over the {@linkplain RecentCalls recent calls} of a member whose object stops serving.
 *
 * <p>Every 64 calls, or 1 MiB of them, there is a {@linkplain ComparisonMarks mark}. There each replica reports a
 * digest of its results since the last one. The reports show whose results differ, and how far each object is behind.
 * If even the fastest object is too far behind, calls are refused. A replica that is much further behind than the
 * fastest must fetch the state again.
 */
final class ActiveReplication implements Replication {

    private static final int WINDOW_CALLS = 1 << 12;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final int RESULT_BYTES = 16 << 20;
    private static final int REPORT = 1;
    private static final int RESULT = 2;
    private static final int LOST = 3;

    private final ReplicationContext context;
    private final ComparisonMarks marks = new ComparisonMarks();
    private final ReplicaReports reports = new ReplicaReports();
    private final RecentCalls recent;

    /** Calls from members that do not replicate the service, until they are answered. */
    private final TreeMap<Long, MemberId> awaited = new TreeMap<>();

    private final Map<Long, ByteBuffer> results = new HashMap<>();
    private int resultBytes;
    private List<MemberId> replicas = List.of();
    private Digest digest = Digest.PARTIAL;

    ActiveReplication(ReplicationContext context) {
        this.context = context;
        this.recent = new RecentCalls(context.self());
    }

    @Override
    public void ordered(ServiceCall call) {
        long waiting = marks.calls() - reports.released().calls();
        long bytes = marks.bytes() - reports.released().bytes() + call.request().remaining();
        if (waiting >= WINDOW_CALLS || waiting > 0 && bytes > WINDOW_BYTES || awaited.size() >= 2 * WINDOW_CALLS) {
            context.refuse(waiting + " calls are waiting to be executed: the objects are slower than the callers");
            return;
        }
        marks.count(call);
        if (replicas.contains(call.origin())) {
            recent.ordered(call.index(), call.origin());
        } else {
            awaited.put(call.index(), call.origin());
        }
        context.execute(call);
    }

    @Override
    public void executed(ServiceCall call, ByteBuffer result) {
        context.answer(call.index(), result);
        recent.executed(call.index(), result);
        if (awaited.containsKey(call.index())) {
            keep(call.index(), result);
            if (sendsResults()) {
                sendResult(call.index(), result);
            }
        }
        digest = digest.with(result);
        finished(call);
    }

    @Override
    public void skipped(ServiceCall call) {
        digest = Digest.PARTIAL;
        finished(call);
    }

    private void finished(ServiceCall call) {
        if (marks.isMark(call.index())) {
            report(call.index(), digest);
            digest = Digest.WHOLE;
        }
        if (sendsResults() && context.isIdle()) {
            sendAwaitedResults();
        }
    }

    /**
     * Keeps a result until it is in the log. Results above the limit are dropped: this member can't send them if it
     * becomes the speaker.
     */
    private void keep(long call, ByteBuffer result) {
        if (resultBytes + result.remaining() <= RESULT_BYTES) {
            resultBytes += result.remaining();
            results.put(call, result);
        }
    }

    private void drop(long call) {
        ByteBuffer result = results.remove(call);
        resultBytes -= result == null ? 0 : result.remaining();
    }

    private boolean sendsResults() {
        return !replicas.isEmpty() && replicas.get(0).equals(context.self());
    }

    private void report(long mark, Digest sum) {
        context.send(message(REPORT, mark, 1 + Long.BYTES)
                .putFlag(sum.whole())
                .putLong(sum.value())
                .buffer());
    }

    private void sendResult(long call, ByteBuffer result) {
        context.send(message(RESULT, call, Integer.BYTES + result.remaining())
                .putBytes(result)
                .buffer());
    }

    private static ByteWriter message(int kind, long call, int moreBytes) {
        return new ByteWriter(1 + Long.BYTES + moreBytes).putByte(kind).putLong(call);
    }

    /**
     * Answers the calls that the last speaker may have left unanswered. A call whose result is not known here, because
     * the object started after it, is reported as lost.
     */
    private void sendAwaitedResults() {
        for (long call : List.copyOf(awaited.keySet())) {
            ByteBuffer result = results.get(call);
            if (result != null) {
                sendResult(call, result);
            } else if (context.isIdle()) {
                context.send(message(LOST, call, 0).buffer());
            }
        }
    }

    @Override
    public void received(MemberId by, ByteReader message, long index) {
        switch (message.getByte()) {
            case REPORT -> {
                long at = message.getLong();
                Digest given = new Digest(message.getFlag(), message.getLong());
                marks.at(at).ifPresent(mark -> reported(by, mark, given));
            }
            case RESULT -> {
                long call = message.getLong();
                ByteBuffer result = message.getBytesView(2 * ServiceCall.MAX_RESULT_BYTES);
                if (awaited.remove(call) != null) {
                    context.answer(call, result);
                }
                drop(call);
            }
            case LOST -> {
                long call = message.getLong();
                if (awaited.remove(call) != null) {
                    context.lost(call, "it was executed, but the members that knew the result are gone");
                }
            }
            default -> throw new MalformedException("not a message of active replication");
        }
    }

    private void reported(MemberId by, ComparisonMarks.Mark mark, Digest given) {
        for (MemberId wrong : reports.add(by, mark, given, replicas)) {
            context.mismatch(wrong, "its results up to call " + mark.calls() + " differ from those of the others");
        }
        for (MemberId slow : reports.behind(2L * WINDOW_CALLS, replicas)) {
            context.demote(slow, "it is more than " + 2 * WINDOW_CALLS + " calls behind the others");
        }
    }

    @Override
    public void changed(List<MemberId> now, List<MemberId> present, long index) {
        if (replicas.contains(context.self()) && !now.contains(context.self())) {
            if (now.isEmpty() || !recent.hasAllUnanswered()) {
                context.lostAll("this member's object has stopped serving; other members may have executed the call");
            }
            digest = Digest.PARTIAL;
        }
        boolean spoke = sendsResults();
        boolean hasStopped = !now.isEmpty() && !now.containsAll(replicas);
        if (hasStopped) {
            awaitCallsOfStopped(now);
        }
        replicas = List.copyOf(now);
        reports.replicas(replicas, marks.calls());
        awaited.values().removeIf(origin -> !present.contains(origin));
        List.copyOf(results.keySet()).stream()
                .filter(call -> !awaited.containsKey(call))
                .forEach(this::drop);
        if (sendsResults() && (!spoke || hasStopped)) {
            sendAwaitedResults();
        }
    }

    /** Nobody else knows which of its calls a member has answered before its object stopped. */
    private void awaitCallsOfStopped(List<MemberId> now) {
        recent.forEach((call, origin) -> {
            if (replicas.contains(origin) && !now.contains(origin) && awaited.put(call, origin) == null) {
                recent.result(call).ifPresent(result -> keep(call, result));
            }
        });
    }

    @Override
    public void save(ByteWriter out) {
        marks.save(out);
        reports.save(out);
        recent.save(out);
        out.putList(replicas, ByteWriter::putId).putInt(awaited.size());
        awaited.forEach((call, origin) -> out.putLong(call).putId(origin));
    }

    @Override
    public void restore(ByteReader in) {
        marks.restore(in);
        reports.restore(in);
        recent.restore(in);
        replicas = in.getList(ReplicaReports.REPLICAS, ByteReader::getId);
        for (int left = in.getInt(0, 2 * WINDOW_CALLS + RecentCalls.CALLS); left > 0; left--) {
            awaited.put(in.getLong(), in.getId());
        }
    }
}
