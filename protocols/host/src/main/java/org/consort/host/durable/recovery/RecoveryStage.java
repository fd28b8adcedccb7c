package org.consort.host.durable.recovery;

import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.spi.protocol.UndeliveredTail;

/** How far a {@link GroupRecovery} has come. Each stage has only the values that are valid in it. */
sealed interface RecoveryStage {

    /**
     * What the node has learned when it read its log.
     *
     * @param epoch the last epoch in the log. The state stays in an earlier epoch if the protocol can't read the log
     * @param isUnread true if the protocol is missing or has failed, so that the log's records were not replayed
     */
    record OwnLog(long epoch, boolean isUnread) {
        static final OwnLog NONE = new OwnLog(0, false);
    }

    default OwnLog log() {
        return OwnLog.NONE;
    }

    /** Returns the entries that the log has beyond the applied state, while no protocol runs. */
    default UndeliveredTail tail() {
        return UndeliveredTail.NONE;
    }

    /** The read waits for the writes of the previous incarnation, and is overdue after the given time. */
    record Queued(long dueNanos) implements RecoveryStage {}

    /** The files are being read. */
    record Reading() implements RecoveryStage {}

    /** The node has no log, and joins or bootstraps the group. */
    record WithoutLog() implements RecoveryStage {}

    /** The models are being restored from the log's snapshot, or from a retained copy. */
    record Restoring(OwnLog log) implements RecoveryStage {}

    /**
     * The node follows the log with its protocol, or is about to do so on another transport.
     *
     * @param replayedIndex the last index that the protocol has delivered. A state that was taken over from memory is
     *     initially ahead of it
     * @param viewNanos when the protocol was resumed, or has last installed a view
     */
    record Following(OwnLog log, long replayedIndex, long viewNanos) implements RecoveryStage {}

    /** The protocol can't run, for the given reason. The node keeps its log, and waits for a member. */
    record Parked(OwnLog log, String why, UndeliveredTail tail) implements RecoveryStage {}

    /**
     * The models are receiving a state that replaces the log.
     *
     * @param kept the protocol's records that have to be carried over to the new log
     * @param view the last view that the old log has delivered
     */
    record Replacing(OwnLog log, List<byte[]> kept, Optional<View> view, UndeliveredTail tail, boolean wasParked)
            implements RecoveryStage {}

    /** The node is a member. */
    record Joined(OwnLog log) implements RecoveryStage {}
}
