package org.consort.testkit.check;

import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;

/** An event at one process. A history is ordered by virtual time. */
public sealed interface Event {

    /** The process: one incarnation of a node. */
    MemberId at();

    /** The application submitted a message. */
    record Submitted(MemberId at, SubmissionTag tag) implements Event {}

    /**
     * The process adopted a state, as a bootstrap node or by state transfer.
     *
     * @param lastIndex index of the last entry that the state contains
     * @param state digest of the state
     */
    record Adopted(MemberId at, long lastIndex, long state) implements Event {}

    /** The process started in this view, which its state already contains. */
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

    /** The process was asked to leave the group, and needs no quorum from here on. */
    record Leaving(MemberId at) implements Event {}

    /** The process stopped taking part in the group. It can return by adopting a state. */
    record Stopped(MemberId at) implements Event {}

    /** The process stopped permanently. */
    record Ended(MemberId at, How how) implements Event {}

    /** The application got the outcome of a submission. */
    record Settled(MemberId at, SubmissionTag tag, Outcome<?> outcome) implements Event {}

    /** The process requested a linearizable read. */
    record ReadRequested(MemberId at, long token) implements Event {}

    /**
     * A linearizable read was granted.
     *
     * @param index the last index that the process has, according to the answer
     */
    record Read(MemberId at, long token, long index) implements Event {}

    /** A linearizable read was rejected. */
    record ReadRejected(MemberId at, long token) implements Event {}

    /**
     * The state of a process when all faults had ended and the group had had time to recover.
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
        /** The process has neither settled nor blocked for a valid reason. */
        UNSETTLED
    }

    /** How a process ends. */
    enum How {
        /** It died. */
        CRASHED,
        /** It learned that it is no longer a member. */
        EXCLUDED,
        /** It left at its own request. */
        LEFT
    }
}
