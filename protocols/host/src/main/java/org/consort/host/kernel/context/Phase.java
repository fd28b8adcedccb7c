package org.consort.host.kernel.context;

/**
 * The phases in the life cycle of a member. In each phase, the member has one role that handles its events.
 * {@code docs/internals/host.md} has the diagram.
 */
public enum Phase {
    /** The member reads its files, and restores the models from its log if it has one. */
    READING,
    /** The member has no log, and searches for the group. */
    SEARCHING,
    /** The member receives the group's state from a sponsor. */
    RECEIVING,
    /** The member takes part in the protocol with its log, as a follower or a candidate, but is not in the view yet. */
    RECOVERING,
    /**
     * The member receives a state that replaces its log, or with which it begins the log that it has agreed to create.
     */
    REPLACING,
    /** The member is in the view. */
    SERVING,
    ENDED;

    /** Returns true if a member may move from this phase to the given phase. */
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
