package org.consort.host.kernel.ordering;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingProtocol;

/**
 * Ensures that this member's answer to every vote (a poll of all members) reaches the log. If the protocol supports
 * votes, it collects the answers. Otherwise, or if a view change may have lost the collection, the answer is submitted
 * as an ordinary log entry. A duplicate answer is harmless, because the tallies of one vote are merged by ordinal. Runs
 * on the group's thread.
 */
public final class VoteAnswers implements MembershipListener {

    private static final int TALLY_ANSWERS_LIMIT = 100;

    private final MemberContext context;
    private final GroupState state;
    private final Epochs epochs;
    private final SubmissionQueue submissions;
    private final Map<Long, byte[]> open = new LinkedHashMap<>();
    private final Deque<Map.Entry<Long, byte[]>> unsent = new ArrayDeque<>();
    private final Deque<byte[]> waiting = new ArrayDeque<>();

    public VoteAnswers(MemberContext context, GroupState state, Epochs epochs, SubmissionQueue submissions) {
        this.context = context;
        this.state = state;
        this.epochs = epochs;
        this.submissions = submissions;
    }

    /**
     * Queues this member's answer to a vote. The answer of a joiner that replays the vote's opening entry is ignored,
     * because the joiner is not in the view that was asked.
     */
    public void answer(long voteId, byte[] answer) {
        if (!context.isServing()) {
            return;
        }
        boolean abstains = answer.length == 0;
        if (!abstains) {
            open.put(voteId, answer);
        }
        if (context.isEjected()) {
            // An ejected member sends no answer, because its answers can't be trusted. The other members wait for it no
            // longer than for any member that has left.
            return;
        }
        unsent.add(Map.entry(voteId, answer));
    }

    /**
     * Passes the queued answers to the protocol. This is deferred until the models have returned, so that a failure of
     * the protocol leaves no entry half applied.
     */
    public void flush() {
        while (!unsent.isEmpty() && context.isServing()) {
            Map.Entry<Long, byte[]> answer = unsent.remove();
            boolean collects = epochs.protocolOrNull() instanceof VotingProtocol voting
                    && voting.vote(answer.getKey(), ByteBuffer.wrap(answer.getValue()));
            if (!collects && answer.getValue().length > 0) {
                submitOwn(answer.getKey(), answer.getValue());
            }
        }
    }

    /**
     * Submits the answers that the protocol has finished collecting at this member to the log, as one or more tallies.
     */
    public void collected(Tally tally) {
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

    /** Passes a tally from the log to the models. The payload is only borrowed for the call. */
    public void tallied(ByteReader in, long index) {
        Tally tally;
        try {
            tally = read(in);
        } catch (MalformedException e) {
            // Ignoring the entry is safe: every member rejects the same bytes, so the replicas stay equal.
            context.counters().add(Count.ENTRIES_UNKNOWN_TARGET);
            return;
        }
        if (context.isServing() && tally.answers().containsKey(state.ordinal())) {
            open.remove(tally.voteId());
        }
        state.machines().tallied(tally, index, state.levels());
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        resubmit();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        resubmit();
    }

    @Override
    public void protocolReplaced(View view) {
        resubmit();
    }

    /** Submits all open answers through the log, since the protocol may have lost its collections. */
    public void resubmit() {
        flush();
        for (Map.Entry<Long, byte[]> own : open.entrySet()) {
            submitOwn(own.getKey(), own.getValue());
        }
    }

    /**
     * Resubmits the tallies that the submission queue has rejected because it was full, or was being drained before a
     * leave.
     */
    public void tick() {
        for (int i = waiting.size(); i > 0; i--) {
            submit(waiting.removeFirst());
        }
    }

    private void submitOwn(long voteId, byte[] answer) {
        // The answer of a member that is leaving is not needed.
        if (!context.isLeaving()) {
            submit(new Tally(voteId, Map.of(state.ordinal(), ByteBuffer.wrap(answer))));
        }
    }

    private void submit(Tally tally) {
        submit(write(tally));
    }

    private void submit(byte[] tally) {
        submissions
                .submit(Entries.TALLY, Entries.MESSAGE_TARGET, ByteBuffer.wrap(tally), Delivery.ATOMIC)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.NotExecuted<?> rejected
                            && rejected.reason() != Outcome.Reason.TOO_LARGE) {
                        context.execute(() -> waiting.add(tally));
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
        long voteId = in.getLong();
        int count = in.count(Integer.MAX_VALUE, 2 * Integer.BYTES);
        Map<Integer, ByteBuffer> answers = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            int ordinal = in.getInt();
            answers.put(
                    ordinal, ByteBuffer.wrap(in.getBytes(Tally.ANSWER_LIMIT)).asReadOnlyBuffer());
        }
        in.atEnd();
        return new Tally(voteId, answers);
    }
}
