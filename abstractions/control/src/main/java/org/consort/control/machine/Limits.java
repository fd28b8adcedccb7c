package org.consort.control.machine;

import org.consort.control.Change;

/** Limits of the replicated state machine. They must be the same at every member, so they are not configurable. */
final class Limits {

    /** Maximum number of changes between entry and decision; more are refused. */
    static final int PENDING = 1024;

    /** Maximum total size of their entries, in bytes. */
    static final int PENDING_BYTES = 16 << 20;

    /** Maximum size of an entry: an argument and its description. */
    static final int ENTRY_BYTES = Change.ARGUMENT_LIMIT + (1 << 17);

    /** Maximum number of targets of a change, and of members of a view. */
    static final int TARGETS = 1 << 12;

    /** Maximum number of change types. */
    static final int TYPES = 1 << 10;

    /** Maximum size of a handler's state. */
    static final int STATE_BYTES = 64 << 20;

    /** Maximum size of the replicated core of a snapshot. */
    static final int CORE_BYTES = 128 << 20;

    /**
     * Number of waiting steps of user code beyond which a member prepares no more changes. Beyond twice this number it
     * asks to be ejected, because it can only catch up by adopting the group's state.
     */
    static final int STEPS = 1 << 11;

    /** Maximum number of history records that can be configured. */
    static final int RECORDS = 1 << 18;

    private Limits() {}
}
