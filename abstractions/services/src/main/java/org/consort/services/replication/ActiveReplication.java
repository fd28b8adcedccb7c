package org.consort.services.replication;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;

/**
 * Active replication: every object executes every call, in the order of the log. The host compares the results of the
 * replicas, and reports a result only when they have agreed on it.
 *
 * <p>A replica answers the callers at its own member. Any other caller gets its result through the log, from a
 * <em>responder</em>: a replica that has voted for the result, and therefore is known not to hang. If a responder
 * stops, or the replica at the member that made a {@linkplain RecentCalls recent call} stops, the longest-serving
 * replica answers the call instead.
 */
final class ActiveReplication implements Replication {

    private static final int AWAITED_CALLS = 1 << 13;
    private static final int REPLICAS = 1 << 12;
    private static final int RESULT_BYTES = 16 << 20;
    private static final int RESULT = 1;
    private static final int LOST = 2;

    /**
     * A call whose result has to be sent to its caller through the log.
     *
     * @param responder the replica that sends the result; empty until the call is confirmed
     */
    private record AwaitedCall(MemberId origin, Optional<MemberId> responder) {}

    private final ReplicationContext context;
    private final RecentCalls recent;

    /** The unanswered calls from members that do not replicate the service, by log index. */
    private final TreeMap<Long, AwaitedCall> awaited = new TreeMap<>();

    private List<MemberId> replicas = List.of();

    // The following fields are local to this member, and are not replicated.
    private final Map<Long, ByteBuffer> results = new HashMap<>();
    private int resultBytes;

    /** The awaited calls that this member has yet to answer. */
    private final TreeSet<Long> owed = new TreeSet<>();

    /** The log index of the last call that this member's object has executed. */
    private long executedIndex;

    ActiveReplication(ReplicationContext context) {
        this.context = context;
        this.recent = new RecentCalls(context.self());
    }

    @Override
    public void ordered(ServiceCall call) {
        if (replicas.contains(call.origin())) {
            recent.ordered(call.index(), call.origin());
        } else if (awaited.size() < AWAITED_CALLS) {
            awaited.put(call.index(), new AwaitedCall(call.origin(), Optional.empty()));
        } else {
            context.refuse(
                    awaited.size() + " calls are waiting for their results: the objects are slower than the callers");
            return;
        }
        context.execute(call);
    }

    @Override
    public void confirmed(long call, MemberId voter) {
        AwaitedCall waiting = awaited.get(call);
        if (waiting != null) {
            assign(call, waiting.origin(), voter);
        }
    }

    private void assign(long call, MemberId origin, MemberId responder) {
        awaited.put(call, new AwaitedCall(origin, Optional.of(responder)));
        if (responder.equals(context.self())) {
            owed.add(call);
        }
    }

    @Override
    public void executed(ServiceCall call, ByteBuffer result) {
        context.answer(call.index(), result);
        recent.executed(call.index(), result);
        if (awaited.containsKey(call.index())) {
            keep(call.index(), result);
        }
        executedIndex = call.index();
        answerThrough(call.index() - 1);
        if (owed.remove(call.index())) {
            answer(call.index(), Optional.of(result));
        }
    }

    @Override
    public void skipped(ServiceCall call) {
        executedIndex = call.index();
        answerThrough(call.index());
    }

    /**
     * Keeps a result until it is in the log. A result that would exceed the memory limit is dropped, so this member
     * cannot provide it if it has to take over the call.
     */
    private void keep(long call, ByteBuffer result) {
        if (resultBytes + result.remaining() <= RESULT_BYTES && results.putIfAbsent(call, result) == null) {
            resultBytes += result.remaining();
        }
    }

    private void drop(long call) {
        ByteBuffer result = results.remove(call);
        resultBytes -= result == null ? 0 : result.remaining();
        owed.remove(call);
    }

    private void answerThrough(long index) {
        while (!owed.isEmpty() && owed.first() <= index) {
            long call = owed.first();
            owed.remove(call);
            answer(call, Optional.ofNullable(results.get(call)));
        }
    }

    /**
     * Sends a call's result through the log. If this member does not have the result, because its object started after
     * the call, the call is reported as lost.
     */
    private void answer(long call, Optional<ByteBuffer> result) {
        ByteWriter message =
                new ByteWriter().putByte(result.isPresent() ? RESULT : LOST).putLong(call);
        result.ifPresent(message::putBytes);
        context.send(message.buffer());
    }

    @Override
    public void received(MemberId by, ByteReader message, long index) {
        int kind = message.getByte();
        long call = message.getLong();
        message.check(kind == RESULT || kind == LOST, "not a message of active replication");
        Optional<ByteBuffer> result =
                kind == RESULT ? Optional.of(message.getBytesView(2 * ServiceCall.MAX_RESULT_BYTES)) : Optional.empty();
        if (awaited.remove(call) != null) {
            result.ifPresentOrElse(
                    known -> context.answer(call, known),
                    () -> context.lost(call, "it was executed, but the members that knew the result are gone"));
        }
        drop(call);
    }

    @Override
    public List<Long> replicaLost(List<MemberId> remaining) {
        if (remaining.isEmpty()) {
            awaited.values().removeIf(call -> call.responder().isEmpty());
        }
        return List.of();
    }

    @Override
    public void changed(List<MemberId> now, List<MemberId> present, long index) {
        if (replicas.contains(context.self()) && !now.contains(context.self())) {
            owed.clear();
            if (now.isEmpty() || !recent.hasAllUnanswered()) {
                context.lostAll("this member's object has stopped serving; other members may have executed the call");
            }
        }
        if (!now.isEmpty()) {
            takeOver(now);
        }
        replicas = List.copyOf(now);
        List<Long> orphaned = awaited.entrySet().stream()
                .filter(each -> !present.contains(each.getValue().origin()))
                .map(Map.Entry::getKey)
                .toList();
        orphaned.forEach(awaited::remove);
        orphaned.forEach(this::drop);
        answerThrough(context.isIdle() ? index : executedIndex);
    }

    /** Reassigns the calls that a stopped replica may have left unanswered to the longest-serving replica. */
    private void takeOver(List<MemberId> now) {
        Map.copyOf(awaited).forEach((call, waiting) -> {
            // Also reassign the call if its responder was not serving until now, because messages from a replica that
            // does not serve are ignored.
            if (waiting.responder()
                    .filter(responder -> !now.contains(responder) || !replicas.contains(responder))
                    .isPresent()) {
                assign(call, waiting.origin(), now.get(0));
            }
        });
        // Take over all recent calls of a member whose replica has stopped, because only that member can tell which of
        // them it has answered.
        recent.forEach((call, origin) -> {
            if (replicas.contains(origin) && !now.contains(origin) && !awaited.containsKey(call)) {
                assign(call, origin, now.get(0));
                recent.result(call).ifPresent(result -> keep(call, result));
            }
        });
    }

    @Override
    public void save(ByteWriter out) {
        recent.save(out);
        out.putList(replicas, ByteWriter::putId).putInt(awaited.size());
        awaited.forEach((call, waiting) -> out.putLong(call)
                .putId(waiting.origin())
                .putList(waiting.responder().stream().toList(), ByteWriter::putId));
    }

    @Override
    public void restore(ByteReader in) {
        recent.restore(in);
        replicas = in.getList(REPLICAS, ByteReader::getId);
        for (int left = in.count(Integer.MAX_VALUE, Long.BYTES); left > 0; left--) {
            long call = in.getLong();
            MemberId origin = in.getId();
            awaited.put(call, new AwaitedCall(origin, Optional.empty()));
            in.getList(1, ByteReader::getId).forEach(responder -> assign(call, origin, responder));
        }
    }
}
