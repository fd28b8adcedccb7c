package org.consort.ring;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;
import org.consort.spi.protocol.ProtocolContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements linearizable reads without a log entry. Every block that any member has delivered in this view is covered
 * (held, with its number) by all members from the sequencer to the stabilizer. A member can deliver a block in a later
 * view only after a quorum has stopped ordering in this view. So a single query is enough, which asks each member
 * whether it has stopped. Once so many members have answered no that the remaining members can't form a quorum, the
 * reading member waits until it has delivered everything that was covered at the time of the query.
 *
 * <p>All waiting reads share one query, and reads that arrive during a query share the next query. In a new view, the
 * query is repeated for all pending reads. A query goes first to the members whose responses completed the previous
 * one.
 */
final class ReadIndex {

    /** Maximum number of concurrent reads; more are refused. */
    static final int LIMIT = 1 << 12;

    private static final long RETRANSMIT_NANOS = 50_000_000L;

    /** How long a query waits for the quickest members before it goes to all. */
    private static final long PATIENCE_NANOS = 5_000_000L;

    /** One in this many queries goes to all members at once, to find out which are the quickest now. */
    private static final int SURVEY_PERIOD = 32;

    /**
     * A query, shared by several reads, that asks the other members whether they have stopped ordering in this view.
     */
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

    /** The ranks of the members whose responses completed the previous query in this ring. */
    private BitSet quickest = new BitSet();

    private long rounds;
    private int tokens;

    ReadIndex(ProtocolContext context) {
        this.context = context;
    }

    /** Registers a read of this member. Returns false if too many reads are waiting. */
    boolean request(long token) {
        if (tokens == LIMIT) {
            return false;
        }
        tokens++;
        waiting.add(token);
        return true;
    }

    /** Returns true while a query is waiting for responses from other members. */
    boolean hasPendingQuery() {
        return open != null;
    }

    /**
     * Queues all pending reads for a new query when a new ring begins, because responses from the previous ring are not
     * valid in the new ring.
     */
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
        quickest = new BitSet();
    }

    /**
     * Starts a query for all waiting reads, unless this member is frozen for a view change. Then reports to the host
     * the reads that can proceed.
     */
    void burstEnd(RingView ring, long nowNanos) {
        if (open == null && !waiting.isEmpty() && !ring.acceptor().isFrozen()) {
            Query query = begin(ring);
            open = query;
            closeIfAnswered(ring, query);
            if (open != null && !quickest.isEmpty() && query.round % SURVEY_PERIOD != 0) {
                query.dueNanos = nowNanos + PATIENCE_NANOS;
                sendQuery(ring, query, quickest::get);
            }
        }
        Query query = open;
        if (query != null && nowNanos >= query.dueNanos) {
            query.dueNanos = nowNanos + RETRANSMIT_NANOS;
            sendQuery(ring, query, rank -> true);
        }
        completeReads(ring.log());
    }

    /** Schedules the query to be sent again, because a link has gone down or come up, so frames on it may be lost. */
    void retransmit() {
        Query query = open;
        if (query != null) {
            query.dueNanos = Long.MIN_VALUE;
        }
    }

    /**
     * Handles another member's query. If this member has stopped ordering in the view, it does not respond; the
     * querying member will learn of the view change instead.
     */
    void onQuery(RingView ring, ReceivedFrame frame) {
        long round = frame.in().getCounter();
        frame.in().atEnd();
        if (!ring.acceptor().isFrozen()) {
            ring.sender().running(frame.from(), round, ring.log().covered());
        }
    }

    /**
     * Handles the response of a member that has not stopped ordering. The response contains the last block number that
     * the responding member covers.
     */
    void running(RingView ring, int from, long round, long covered) {
        Query query = open;
        if (query == null || query.round != round) {
            return;
        }
        query.running.set(from);
        if (query.number == UNKNOWN && ring.topology().coversStable(from)) {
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
            quickest = query.running;
            open = null;
        }
    }

    private void sendQuery(RingView ring, Query query, IntPredicate isAsked) {
        for (int rank = 0; rank < ring.topology().size(); rank++) {
            if (!query.running.get(rank) && isAsked.test(rank)) {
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
