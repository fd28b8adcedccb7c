package org.consort.ring;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel;

/**
 * Collects the answers to a vote in one pass around the ring. A record of the answers starts at the sequencer. Each
 * member adds its answer and forwards the record; if the member has no answer yet, it holds the record for a short
 * time. The record is complete at the last member. Identical answers are sent only once.
 *
 * <p>Slow members delay a vote only briefly, because a record is forwarded without an answer that is not ready in time.
 * If the record does not arrive in time, or has already passed, a member reports its answer separately.
 */
final class VoteCollector {

    /**
     * The maximum number of concurrent votes at one member. Beyond this limit, the oldest vote is discarded, and a
     * member that still needs it submits its answer again.
     */
    static final int LIMIT = 1024;

    private static final long TIMEOUT_NANOS = 50_000_000L;
    private static final Long UNTIMED = Long.MAX_VALUE;

    private final RingTopology ring;
    private final VotingContext context;
    private final RingId wire;
    private final Map<Long, ByteBuffer> own = bounded();
    private final Map<Long, Long> dueNanos = bounded();
    private final Map<Long, Map<Integer, ByteBuffer>> waiting = bounded();
    private final Map<Long, Map<Integer, ByteBuffer>> passedOn = bounded();
    private final Map<Long, Map<Integer, ByteBuffer>> unsent = bounded();

    VoteCollector(RingTopology ring, VotingContext context) {
        this.ring = ring;
        this.context = context;
        this.wire = ring.id();
    }

    void answer(long voteId, ByteBuffer answer) {
        if (answer.remaining() > Tally.ANSWER_LIMIT) {
            throw new IllegalArgumentException("an answer of " + answer.remaining() + " bytes exceeds the limit of "
                    + Tally.ANSWER_LIMIT + ": send its digest instead");
        }
        ByteBuffer copy = ByteBuffer.allocate(answer.remaining());
        copy.put(answer.duplicate()).flip();
        own.put(voteId, copy.asReadOnlyBuffer());
        Map<Integer, ByteBuffer> soFar = waiting.remove(voteId);
        if (ring.isSequencer()) {
            pass(voteId, new TreeMap<>());
        } else if (soFar != null) {
            pass(voteId, soFar);
        } else if (passedOn.containsKey(voteId)) {
            reportOwnAnswer(voteId);
        } else {
            dueNanos.putIfAbsent(voteId, UNTIMED);
        }
    }

    /** Handles the answers to a vote that the predecessor in the ring has forwarded. */
    void take(ByteReader in) {
        long voteId = in.getLong();
        Map<Integer, ByteBuffer> answers = read(in);
        in.atEnd();
        if (own.containsKey(voteId)) {
            pass(voteId, answers);
        } else {
            waiting.put(voteId, answers);
            dueNanos.putIfAbsent(voteId, UNTIMED);
        }
    }

    /** Returns true while a record is waiting for this member's answer, or an answer is waiting for its record. */
    boolean isWaiting() {
        return !dueNanos.isEmpty();
    }

    /**
     * Forwards the records that have waited too long for this member's answer, and reports the answers that have waited
     * too long for their record.
     */
    void tick(long nowNanos) {
        for (Map.Entry<Long, Long> entry : List.copyOf(dueNanos.entrySet())) {
            long voteId = entry.getKey();
            if (entry.getValue().equals(UNTIMED)) {
                dueNanos.put(voteId, nowNanos + TIMEOUT_NANOS);
            } else if (nowNanos >= entry.getValue()) {
                dueNanos.remove(voteId);
                Map<Integer, ByteBuffer> soFar = waiting.remove(voteId);
                if (soFar != null) {
                    pass(voteId, soFar);
                } else if (own.containsKey(voteId)) {
                    reportOwnAnswer(voteId);
                }
            }
        }
    }

    /** Schedules the forwarded records to be sent again on a new link, because frames on the old link may be lost. */
    void retransmit() {
        unsent.putAll(passedOn);
    }

    /** Sends the records that have not been sent yet, as far as the link accepts them. */
    void flush() {
        while (!unsent.isEmpty()) {
            Map.Entry<Long, Map<Integer, ByteBuffer>> oldest =
                    unsent.entrySet().iterator().next();
            if (!send(oldest.getKey(), oldest.getValue())) {
                return;
            }
            unsent.remove(oldest.getKey());
        }
    }

    private void reportOwnAnswer(long voteId) {
        ByteBuffer mine = own.get(voteId);
        if (mine != null) {
            context.collected(new Tally(voteId, Map.of(ring.ordinal(ring.self()), mine)));
        }
    }

    private void pass(long voteId, Map<Integer, ByteBuffer> answers) {
        dueNanos.remove(voteId);
        ByteBuffer mine = own.get(voteId);
        if (mine != null) {
            answers.put(ring.self(), mine);
        }
        if (ring.isLast()) {
            Map<Integer, ByteBuffer> byOrdinal = new TreeMap<>();
            answers.forEach((rank, answer) -> byOrdinal.put(ring.ordinal(rank), answer));
            context.collected(new Tally(voteId, byOrdinal));
        } else {
            passedOn.put(voteId, answers);
            unsent.put(voteId, answers);
        }
    }

    private boolean send(long voteId, Map<Integer, ByteBuffer> answers) {
        Map<ByteBuffer, List<Integer>> groups = new LinkedHashMap<>();
        answers.forEach((rank, answer) ->
                groups.computeIfAbsent(answer, ignored -> new ArrayList<>()).add(rank));
        Frame frame =
                wire.begin(context.newFrame(), MessageKind.VOTE).putLong(voteId).putInt(groups.size());
        groups.forEach((answer, ranks) -> {
            frame.putInt(answer.remaining()).putCopy(answer).putInt(ranks.size());
            ranks.forEach(frame::putByte);
        });
        return context.send(ring.successorId(), frame) == Channel.Offer.ACCEPTED;
    }

    private Map<Integer, ByteBuffer> read(ByteReader in) {
        Map<Integer, ByteBuffer> answers = new TreeMap<>();
        int groups = in.count(ring.size(), 8);
        for (int i = 0; i < groups; i++) {
            ByteBuffer answer = ByteBuffer.wrap(in.getBytes(Tally.ANSWER_LIMIT)).asReadOnlyBuffer();
            int ranks = in.count(ring.size(), 1);
            for (int k = 0; k < ranks; k++) {
                answers.put(RankVector.rank(in, ring.size()), answer);
            }
        }
        return answers;
    }

    private static <V> Map<Long, V> bounded() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Long, V> eldest) {
                return size() > LIMIT;
            }
        };
    }
}
