package org.consort.host.kernel.context;

/**
 * Where a member is in its life. The member has one role in each phase. {@code docs/internals/host.md} has the diagram.
 */
public enum Phase {
    /** It reads its files, and restores the models from its log if it has one. */
    READING,
    /** It has no log, and looks for the group. */
    SEARCHING,
    /** A sponsor sends it the group's state. */
    RECEIVING,
    /** It follows or campaigns with its log, and is not in the view yet. */
    RECOVERING,
    /** It receives a state that replaces its log, or that begins the log that it has agreed to keep. */
    REPLACING,
    /** It is in the view. */
    SERVING,
    ENDED;

    /** Whether a member may go from this phase to that one. */
    public boolean leadsTo(Phase next) {
        return switch (this) {
            case READING -> next == SEARCHING || next == RECOVERING || next == ENDED;
            case SEARCHING -> next == RECEIVING || next == REPLACING || next == SERVING || next == ENDED;
            case RECEIVING -> next == SEARCHING || next == SERVING || next == ENDED;
            case RECOVERING -> next == REPLACING || next == SERVING || next == ENDED;
            case REPLACING -> next == RECOVERING || next == SERVING || next == ENDED;
            case SERVING -> next == ENDED;
            case ENDED -> false;
        };
    }
}
