package org.consort.quorum;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.consort.MemberId;

/**
 * Linearizable reads without a log entry (§6.4). The leader notes the commit position, confirms that it is still the
 * leader, and answers. The member that asked then waits until it has delivered everything up to that position.
 */
final class ReadIndex {

    /** Maximum number of concurrent reads; more are refused. */
    private static final int LIMIT = 1 << 12;

    /** A read of this member. */
    private static final class ReadRequest {
        final long token;
        long position = -1;
        boolean sent;

        ReadRequest(long token) {
            this.token = token;
        }
    }

    /** A read that this leader must answer. */
    private record Open(MemberId from, long token, long position, long round) {}

    private final RaftContext context;
    private final CommitDelivery delivery;
    private final List<ReadRequest> own = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();

    ReadIndex(RaftContext context, CommitDelivery delivery) {
        this.context = context;
        this.delivery = delivery;
    }

    /** This member wants to read. Returns false if too many reads are waiting. */
    boolean request(long token) {
        return own.size() < LIMIT && own.add(new ReadRequest(token));
    }

    /** True if no read of this member is waiting. */
    boolean isEmpty() {
        return own.isEmpty();
    }

    /** Requests may be lost, so they are sent again. */
    void retransmit() {
        for (ReadRequest asked : own) {
            asked.sent = false;
        }
    }

    /** The leader has changed, or there is none: unanswered reads are requested again. */
    void forgetOthers() {
        open.clear();
        retransmit();
    }

    /** A member wants to know the commit position. A new leader answers when its first entry is committed. */
    void onRequest(MemberId from, long token, Leader leader) {
        if (open.size() < LIMIT) {
            open.add(new Open(from, token, leader.readable(), leader.startHeartbeatRound()));
        }
    }

    /** The leader's answer. */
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

    /** At the leader: handles its own reads, and answers the confirmed ones. */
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
            each.remove();
            if (next.from().equals(context.self())) {
                onResponse(next.token(), next.position());
            } else {
                context.sender().readable(next.from(), next.token(), next.position());
            }
        }
    }

    /** Reports the reads that can be done now. */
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
