package org.consort.ring;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.consort.spi.protocol.ProtocolContext;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads without a log entry. Whatever any member has delivered in this view is covered at the first ranks,
 * up to the stabilizer. A member can deliver something in a later view only after a quorum has stopped this one. So one
 * query is enough: <i>have you stopped?</i> When so many members have answered no that the others can't contain a
 * quorum, the reading member waits until it has delivered everything that was covered when it asked.
 *
 * <p>All waiting reads share one query, and reads that arrive meanwhile share the next one. In a new view, all of them
 * are asked again.
 */
final class ReadIndex {

    /** Maximum number of concurrent reads; more are refused. */
    static final int LIMIT = 1 << 12;

    private static final long RETRANSMIT_NANOS = 50_000_000L;

    /** A query to the other members. */
    private static final class Query {
        final long round;
        final List<Long> tokens;
        final BitSet running = new BitSet();
        long number;
        long dueNanos;

        Query(long round, List<Long> tokens, long number) {
            this.round = round;
            this.tokens = tokens;
            this.number = number;
        }
    }

    private static final long UNKNOWN = -1;

    private final ProtocolContext context;
    private final Deque<Long> waiting = new ArrayDeque<>();
    private final Deque<Query> answered = new ArrayDeque<>();
    private @Nullable Query open;
    private long rounds;
    private int tokens;

    ReadIndex(ProtocolContext context) {
        this.context = context;
    }

    /** This member wants to read. Returns false if too many reads are waiting. */
    boolean request(long token) {
        if (tokens == LIMIT) {
            return false;
        }
        tokens++;
        waiting.add(token);
        return true;
    }

    /** True while answers of others are missing. */
    boolean hasPendingQuery() {
        return open != null;
    }

    /** A new ring begins. Answers from the last one say nothing about it, so its reads are asked again. */
    void enter() {
        List<Long> all = new ArrayList<>();
        answered.forEach(query -> all.addAll(query.tokens));
        Query asked = open;
        if (asked != null) {
            all.addAll(asked.tokens);
        }
        for (int i = all.size() - 1; i >= 0; i--) {
            waiting.addFirst(all.get(i));
        }
        answered.clear();
        open = null;
    }

    /** Asks for all waiting reads, unless this member itself is frozen. Then reports the reads that can be done. */
    void burstEnd(RingView ring, long nowNanos) {
        if (open == null && !waiting.isEmpty() && !ring.acceptor().isFrozen()) {
            Query query = begin(ring);
            open = query;
            closeIfAnswered(ring, query);
        }
        Query query = open;
        if (query != null && nowNanos >= query.dueNanos) {
            query.dueNanos = nowNanos + RETRANSMIT_NANOS;
            sendQuery(ring, query);
        }
        completeReads(ring.log());
    }

    /** A link has gone down or come up. What was sent over it may be lost, so the query is repeated. */
    void retransmit() {
        Query query = open;
        if (query != null) {
            query.dueNanos = Long.MIN_VALUE;
        }
    }

    /**
     * Another member asks. If this one has stopped the view, it does not answer: the other member will learn how the
     * view ends.
     */
    void onQuery(RingView ring, ReceivedFrame frame) {
        long round = frame.in().getCounter();
        frame.in().atEnd();
        if (!ring.acceptor().isFrozen()) {
            ring.sender().running(frame.from(), round, ring.log().covered());
        }
    }

    /** The response of a member that had not stopped, and had covered the numbers up to this one. */
    void running(RingView ring, ReceivedFrame frame) {
        long round = frame.in().getCounter();
        long covered = frame.in().getCounter();
        frame.in().atEnd();
        Query query = open;
        if (query == null || query.round != round) {
            return;
        }
        query.running.set(frame.from());
        if (query.number == UNKNOWN && ring.topology().coversStable(frame.from())) {
            query.number = covered;
        }
        closeIfAnswered(ring, query);
    }

    private Query begin(RingView ring) {
        RingTopology topology = ring.topology();
        boolean covers = topology.coversStable(topology.self());
        Query query =
                new Query(++rounds, List.copyOf(waiting), covers ? ring.log().covered() : UNKNOWN);
        query.running.set(topology.self());
        query.dueNanos = Long.MIN_VALUE;
        waiting.clear();
        return query;
    }

    private void closeIfAnswered(RingView ring, Query query) {
        if (query.number != UNKNOWN && Quorum.blocks(ring.view(), query.running)) {
            answered.add(query);
            open = null;
        }
    }

    private void sendQuery(RingView ring, Query query) {
        for (int rank = 0; rank < ring.topology().size(); rank++) {
            if (!query.running.get(rank)) {
                ring.sender().read(rank, query.round);
            }
        }
    }

    private void completeReads(ViewLog log) {
        while (!answered.isEmpty() && answered.peek().number <= log.delivered()) {
            for (long token : answered.remove().tokens) {
                tokens--;
                context.readable(token, log.nextIndex() - 1);
            }
        }
    }
}
