package org.consort.control.machine;

import org.consort.control.Change;

/** Limits of the replicated state machine. They must be the same at every member, so they are not configurable. */
final class Limits {

    /** Maximum number of changes that are in the log but not yet decided. Further changes are refused. */
    static final int PENDING = 1024;

    /** Maximum total size of the log entries of all undecided changes, in bytes. */
    static final int PENDING_BYTES = 16 << 20;

    /** Maximum size of the log entry of a change: the argument plus the change's metadata. */
    static final int ENTRY_BYTES = Change.ARGUMENT_LIMIT + (1 << 17);

    /** Maximum number of targets of a change, and of members of a view. */
    static final int TARGETS = 1 << 12;

    /** Maximum number of change types. */
    static final int TYPES = 1 << 10;

    /** Maximum size of a handler's state. */
    static final int STATE_BYTES = 64 << 20;

    /** Maximum size of the core of a snapshot, which holds the history, the members and the pending changes. */
    static final int CORE_BYTES = 128 << 20;

    /**
     * The number of waiting steps of user code above which a member stops preparing changes. Above twice this number,
     * the member asks to be ejected, because it can then catch up only by adopting the group's state.
     */
    static final int STEPS = 1 << 11;

    /** Maximum number of history records that can be configured. */
    static final int RECORDS = 1 << 18;

    private Limits() {}
}
