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
 * Collects the answers to a vote in one pass around the ring. The record of a vote starts at the sequencer. Each member
 * adds its answer and passes the record on, or keeps it for a while until it has an answer. At the last member the
 * record is complete. Equal answers are sent once.
 *
 * <p>Slow members delay a vote only briefly: a record is passed on without an answer that is not there in time. An
 * answer whose record does not arrive in time, or has passed already, is reported on its own.
 */
final class VoteCollector {

    /**
     * Maximum number of concurrent votes at one member. Beyond it, the oldest is forgotten, and the member that needs
     * it asks again.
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

    /** A record from the predecessor. */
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

    /** True while a record waits for an answer, or an answer for a record. */
    boolean isWaiting() {
        return !dueNanos.isEmpty();
    }

    /** Passes on records, and reports answers, that have waited too long. */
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

    /** There is a new link. What was sent over the old one may be lost, so it is sent again. */
    void retransmit() {
        unsent.putAll(passedOn);
    }

    /** Sends what could not be sent before. */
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
