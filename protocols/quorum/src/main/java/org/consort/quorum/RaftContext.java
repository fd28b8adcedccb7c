package org.consort.quorum;

import org.consort.MemberId;
import org.consort.spi.protocol.GatedContext;

/**
 * The objects that all parts of one member's Raft state machine share.
 *
 * @param seat see {@link Voter#seat}
 */
record RaftContext(
        MemberId self,
        int seat,
        QuorumSettings settings,
        GatedContext host,
        RaftLog log,
        TermState term,
        MemberStatus status,
        Quorum quorum,
        MessageSender sender,
        DurableState durable,
        VoterBinding binding) {

    /** Returns the maximum number of bytes of the log that are retained for the slowest member. */
    long logLimitBytes() {
        return settings.logLimitBytes(host.logBudgetBytes());
    }

    /** The heartbeat interval of a leader that has nothing to send. */
    long heartbeatNanos() {
        return settings.heartbeatNanos(host.responseTimeoutNanos(self));
    }
}
