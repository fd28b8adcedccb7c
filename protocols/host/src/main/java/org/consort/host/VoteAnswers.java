package org.consort.host;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.host.wire.Entries;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.Tally;

/**
 * Makes sure that this member's answer to every vote gets into the log: by the protocol's collection if it collects, or through the log
 * itself if it doesn't, or if a view change may have lost the collection. An answer that arrives twice does no harm, since the tallies of
 * one vote are merged by ordinal. Group's thread.
 */
final class VoteAnswers {

    private static final int TALLY_ANSWERS_LIMIT = 100;

    private final LocalMember local;
    private final Map<Long, byte[]> open = new LinkedHashMap<>();
    private final Deque<byte[]> waiting = new ArrayDeque<>();

    VoteAnswers(LocalMember local) {
        this.local = local;
    }

    /** This member's answer. A joiner that replays the entry that opened a vote has none: it is not in the view that was asked. */
    void answer(long ballot, byte[] answer) {
        if (local.phase() != LocalMember.Phase.MEMBER) {
            return;
        }
        boolean abstains = answer.length == 0;
        if (!abstains) {
            open.put(ballot, answer);
        }
        if (local.ejection.isUnderWay()) {
            // Its answers can't be trusted. The others wait for it no longer than for any member that is gone.
            return;
        }
        Protocol protocol = local.epochs.machine();
        boolean collects = protocol != null && protocol.vote(ballot, ByteBuffer.wrap(answer));
        if (!collects && !abstains) {
            submitOwn(ballot, answer);
        }
    }

    /** A collection is complete at this member. */
    void collected(Tally tally) {
        Map<Integer, ByteBuffer> part = new LinkedHashMap<>();
        for (Map.Entry<Integer, ByteBuffer> answer : tally.answers().entrySet()) {
            part.put(answer.getKey(), answer.getValue());
            if (part.size() == TALLY_ANSWERS_LIMIT) {
                submit(new Tally(tally.voteId(), part));
                part.clear();
            }
        }
        if (!part.isEmpty()) {
            submit(new Tally(tally.voteId(), part));
        }
    }

    /** The log has a tally. */
    Tally tallied(ByteReader in, int ownOrdinal) {
        Tally tally = read(in);
        if (tally.answers().containsKey(ownOrdinal)) {
            open.remove(tally.voteId());
        }
        return tally;
    }

    /** A view change may have lost collections. */
    void viewChanged() {
        for (Map.Entry<Long, byte[]> own : open.entrySet()) {
            submitOwn(own.getKey(), own.getValue());
        }
    }

    /** Submits again what the full submission queue has refused. */
    void tick() {
        for (int i = waiting.size(); i > 0; i--) {
            submit(waiting.removeFirst());
        }
    }

    private void submitOwn(long ballot, byte[] answer) {
        submit(new Tally(ballot, Map.of(local.ordinal(), ByteBuffer.wrap(answer))));
    }

    private void submit(Tally tally) {
        submit(write(tally));
    }

    private void submit(byte[] tally) {
        local.submissions
                .submit(Entries.TALLY, Entries.MESSAGE_TARGET, ByteBuffer.wrap(tally), Delivery.ATOMIC)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.NotExecuted<?> rejected
                            && rejected.reason() == Outcome.Reason.BUSY) {
                        local.execute(() -> waiting.add(tally));
                    }
                });
    }

    static byte[] write(Tally tally) {
        ByteWriter out =
                new ByteWriter().putLong(tally.voteId()).putInt(tally.answers().size());
        List<Integer> ordinals = new ArrayList<>(tally.answers().keySet());
        ordinals.sort(null);
        for (int ordinal : ordinals) {
            ByteBuffer answer = tally.answers().get(ordinal);
            out.putInt(ordinal).putBytes(answer == null ? ByteBuffer.allocate(0) : answer);
        }
        return out.toBytes();
    }

    static Tally read(ByteReader in) {
        long ballot = in.getLong();
        int count = in.count(Integer.MAX_VALUE, 2 * Integer.BYTES);
        Map<Integer, ByteBuffer> answers = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            int ordinal = in.getInt();
            answers.put(
                    ordinal, ByteBuffer.wrap(in.getBytes(Tally.ANSWER_LIMIT)).asReadOnlyBuffer());
        }
        in.atEnd();
        return new Tally(ballot, answers);
    }
}
