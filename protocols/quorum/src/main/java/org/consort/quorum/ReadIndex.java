package org.consort.quorum;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;

/**
 * Implements linearizable reads without a log entry (§6.4). The leader records the commit position, confirms with a
 * heartbeat round that it is still the leader, and responds with that position. The requesting member then waits until
 * it has delivered all entries up to the position.
 */
final class ReadIndex {

    /** Maximum number of concurrent reads; more are refused. */
    private static final int LIMIT = 1 << 12;

    /** A pending read that this member has requested. */
    private static final class ReadRequest {
        final long token;
        long position = -1;
        boolean sent;

        ReadRequest(long token) {
            this.token = token;
        }
    }

    /** A request for a read index that this member, as the leader, has not answered yet. */
    private record Open(MemberId from, long token, long position, long round) {}

    private final RaftContext context;
    private final CommitDelivery delivery;
    private final List<ReadRequest> own = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();

    ReadIndex(RaftContext context, CommitDelivery delivery) {
        this.context = context;
        this.delivery = delivery;
    }

    /** Registers a read of this member. Returns false if too many reads are waiting. */
    boolean request(long token) {
        return own.size() < LIMIT && own.add(new ReadRequest(token));
    }

    /** True if no read of this member is waiting. */
    boolean isEmpty() {
        return own.isEmpty();
    }

    /** Schedules the unanswered read requests to be sent again, because they may be lost. */
    void retransmit() {
        for (ReadRequest asked : own) {
            asked.sent = false;
        }
    }

    /**
     * Drops the requests that this member had to answer as the leader, and schedules its own unanswered reads to be
     * sent again. Called when this member gains or loses the leadership.
     */
    void forgetOthers() {
        open.clear();
        retransmit();
    }

    /**
     * Handles a member's request for the read position. A new leader responds only when the first entry of its term is
     * committed.
     */
    void onRequest(MemberId from, long token, Leader leader) {
        if (open.size() < LIMIT) {
            open.add(new Open(from, token, leader.readable(), leader.startHeartbeatRound()));
        }
    }

    /** Records the leader's response, which is the position that this member must deliver before it may read. */
    void onResponse(long token, long position) {
        for (ReadRequest asked : own) {
            if (asked.token == token && asked.position < 0) {
                asked.position = position;
            }
        }
    }

    /** At a follower: sends the requests that were not sent yet. */
    void sendTo(MemberId leader) {
        for (ReadRequest asked : own) {
            if (!asked.sent && asked.position < 0) {
                asked.sent = context.sender().read(leader, asked.token);
            }
        }
    }

    /**
     * At the leader: starts the leader's own reads, and responds to all requests whose heartbeat round a quorum has
     * confirmed.
     */
    void lead(Leader leader) {
        for (ReadRequest asked : own) {
            if (!asked.sent && asked.position < 0 && leader.isEstablished()) {
                asked.sent = true;
                onRequest(context.self(), asked.token, leader);
            }
        }
        for (Iterator<Open> each = open.iterator(); each.hasNext(); ) {
            Open next = each.next();
            if (next.position() > delivery.committed() || !leader.isConfirmed(next.round())) {
                return;
            }
            InvariantViolation.check(
                    leader.isEstablished(), "a leader answers a read before it has committed in its term");
            each.remove();
            if (next.from().equals(context.self())) {
                onResponse(next.token(), next.position());
            } else {
                context.sender().readable(next.from(), next.token(), next.position());
            }
        }
    }

    /** Reports to the host each read whose position has been delivered. */
    void advance() {
        for (Iterator<ReadRequest> each = own.iterator(); each.hasNext(); ) {
            ReadRequest asked = each.next();
            if (asked.position >= 0 && asked.position <= delivery.delivered() && !delivery.isWitness()) {
                each.remove();
                context.host().readable(asked.token, delivery.lastIndex());
            }
        }
    }
}
