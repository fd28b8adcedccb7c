package org.consort.quorum;

import org.consort.MemberId;
import org.consort.spi.protocol.GatedContext;

/**
 * The context that the parts of one machine share.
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

    /** How many bytes are kept for the slowest member. */
    long logLimitBytes() {
        return settings.logLimitBytes(host.logBudgetBytes());
    }

    /** The heartbeat interval of a leader that has nothing to send. */
    long heartbeatNanos() {
        return settings.heartbeatNanos(host.responseTimeoutNanos(self));
    }
}
