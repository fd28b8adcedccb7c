package org.consort.services.replication;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * <p>The host compares the results of the replicas, and reports a result only when they have agreed on it.
 */
final class ActiveReplication implements Replication {

    private static final int AWAITED_CALLS = 1 << 13;
    private static final int REPLICAS = 1 << 12;
    private static final int RESULT_BYTES = 16 << 20;
    private static final int RESULT = 2;
    private static final int LOST = 3;

    private final ReplicationContext context;
    private final RecentCalls recent;

    /** Calls from members that do not replicate the service, until they are answered. */
    private final TreeMap<Long, MemberId> awaited = new TreeMap<>();

    private final Map<Long, ByteBuffer> results = new HashMap<>();
    /** The awaited calls that this member has answered as the speaker, until its answer is in the log. */
    private final Set<Long> answered = new HashSet<>();

    private int resultBytes;
    private List<MemberId> replicas = List.of();

    ActiveReplication(ReplicationContext context) {
        this.context = context;
        this.recent = new RecentCalls(context.self());
    }

    @Override
    public void ordered(ServiceCall call) {
        if (awaited.size() >= AWAITED_CALLS) {
            context.refuse(
                    awaited.size() + " calls are waiting for their results: the objects are slower than the callers");
            return;
        }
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
        answerIfIdle();
    }

    @Override
    public void skipped(ServiceCall call) {
        answerIfIdle();
    }

    private void answerIfIdle() {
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

    private void sendResult(long call, ByteBuffer result) {
        if (answered.add(call)) {
            context.send(message(RESULT, call, Integer.BYTES + result.remaining())
                    .putBytes(result)
                    .buffer());
        }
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
            } else if (context.isIdle() && answered.add(call)) {
                context.send(message(LOST, call, 0).buffer());
            }
        }
    }

    @Override
    public void received(MemberId by, ByteReader message, long index) {
        switch (message.getByte()) {
            case RESULT -> {
                long call = message.getLong();
                ByteBuffer result = message.getBytesView(2 * ServiceCall.MAX_RESULT_BYTES);
                if (awaited.remove(call) != null) {
                    context.answer(call, result);
                }
                answered.remove(call);
                drop(call);
            }
            case LOST -> {
                long call = message.getLong();
                answered.remove(call);
                if (awaited.remove(call) != null) {
                    context.lost(call, "it was executed, but the members that knew the result are gone");
                }
            }
            default -> throw new MalformedException("not a message of active replication");
        }
    }

    @Override
    public void changed(List<MemberId> now, List<MemberId> present, long index) {
        boolean stops = replicas.contains(context.self()) && !now.contains(context.self());
        if (stops && (now.isEmpty() || !recent.hasAllUnanswered())) {
            context.lostAll("this member's object has stopped serving; other members may have executed the call");
        }
        boolean spoke = sendsResults();
        boolean hasStopped = !now.isEmpty() && !now.containsAll(replicas);
        if (hasStopped) {
            awaitCallsOfStopped(now);
        }
        replicas = List.copyOf(now);
        awaited.values().removeIf(origin -> !present.contains(origin));
        List.copyOf(results.keySet()).stream()
                .filter(call -> !awaited.containsKey(call))
                .forEach(this::drop);
        answered.removeIf(call -> !sendsResults() || !awaited.containsKey(call));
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
        recent.save(out);
        out.putList(replicas, ByteWriter::putId).putInt(awaited.size());
        awaited.forEach((call, origin) -> out.putLong(call).putId(origin));
    }

    @Override
    public void restore(ByteReader in) {
        recent.restore(in);
        replicas = in.getList(REPLICAS, ByteReader::getId);
        for (int left = in.getInt(0, AWAITED_CALLS + RecentCalls.CALLS); left > 0; left--) {
            awaited.put(in.getLong(), in.getId());
        }
    }
}
