package org.consort.quorum;

import org.consort.MemberId;
import org.consort.spi.protocol.GatedContext;

/**
 * The context that the parts of one machine share.
 *
 * @param ordinal the ordinal of this member
 * @param resumed true in a recovered epoch: after a crash, processes act for the members of the view with the same
 *     names, to end the epoch
 */
record RaftContext(
        MemberId self,
        int ordinal,
        QuorumSettings settings,
        GatedContext host,
        RaftLog log,
        TermState term,
        MemberStatus status,
        Quorum quorum,
        MessageSender sender,
        DurableState durable,
        boolean resumed) {

    /** How many bytes are kept for the slowest member. */
    long logLimitBytes() {
        return settings.logLimitBytes(host.logBudgetBytes());
    }

    /** The heartbeat interval of a leader that has nothing to send. */
    long heartbeatNanos() {
        return settings.heartbeatNanos(host.responseTimeoutNanos(self));
    }
}
