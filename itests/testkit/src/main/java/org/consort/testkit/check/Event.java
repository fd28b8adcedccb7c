package org.consort.testkit.check;

import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;

/** An event at one process. A history is ordered by virtual time. */
public sealed interface Event {

    /** Returns the process (one incarnation of a node) at which the event occurred. */
    MemberId at();

    /** The application submitted a message. */
    record Submitted(MemberId at, SubmissionTag tag) implements Event {}

    /**
     * The process adopted a state, as a bootstrap node or by state transfer.
     *
     * @param lastIndex the index of the last entry that the state contains
     * @param state the digest of the state
     */
    record Adopted(MemberId at, long lastIndex, long state) implements Event {}

    /** The process started in this view. The state that it adopted already includes the view. */
    record Began(MemberId at, View view) implements Event {}

    /**
     * A submission was delivered.
     *
     * @param index its first log index; for levels outside the log, the last index delivered
     * @param entries the number of consecutive indexes that it occupies
     * @param state digest of the state after the delivery
     */
    record Delivered(MemberId at, SubmissionTag tag, long index, int entries, long epoch, long state)
            implements Event {}

    /** The process installed a view. */
    record Installed(MemberId at, View view, long state) implements Event {}

    /** The process was asked to leave the group. From this event on, it no longer counts towards the quorum. */
    record Leaving(MemberId at) implements Event {}

    /** The process stopped taking part in the group. It can take part again after adopting a state. */
    record Stopped(MemberId at) implements Event {}

    /** The process stopped permanently. */
    record Ended(MemberId at, How how) implements Event {}

    /** The application received the outcome of a submission. */
    record Settled(MemberId at, SubmissionTag tag, Outcome<?> outcome) implements Event {}

    /** The process requested a linearizable read. */
    record ReadRequested(MemberId at, long token) implements Event {}

    /**
     * A linearizable read was granted.
     *
     * @param index the log index up to which, according to the grant, the process has all entries
     */
    record Read(MemberId at, long token, long index) implements Event {}

    /** A linearizable read was rejected. */
    record ReadRejected(MemberId at, long token) implements Event {}

    /**
     * The state of a process at the end of a run, after all faults have ended and the group has had time to recover.
     *
     * @param how a human-readable description
     */
    record FinalState(MemberId at, Status status, String how) implements Event {}

    /** The state of a process at the end of a run. */
    enum Status {
        /** The process is in one view with all live members, and all its submissions were delivered. */
        SETTLED,
        /** The policy does not allow the remaining members to continue, or no member is left. */
        BLOCKED,
        /** The process has not settled, and has no valid reason to be blocked. */
        UNSETTLED
    }

    /** How a process ends. */
    enum How {
        /** The process crashed. */
        CRASHED,
        /** The process learned that it was excluded from the group. */
        EXCLUDED,
        /** The process left the group at its own request. */
        LEFT
    }
}
