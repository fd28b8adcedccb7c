package org.consort.host.kernel.context;

/** The reason why a node's membership in the group ends. */
public enum End {
    /** The application has requested that this member leave the group. */
    LEFT,
    /** The other members have formed a view without this member. */
    EXCLUDED,
    /** The member yields to another timeline, which may lack some of the member's entries. */
    DIVERGED,
    /** The member can't continue as this incarnation, for example because a module is missing. */
    MUST_REJOIN,
    /**
     * The member has hit a fault that another incarnation would hit again, or it blocks the other members. The node
     * does not rejoin.
     */
    FAILED,
    /** The member's protocol has thrown an exception, or hangs. The member's state is intact. */
    PROTOCOL_FAILED,
    /** The member was ejected, and has to rejoin with a fresh copy of the group's state. */
    EJECTED,
    /** The group runs on another transport, on which the next incarnation has to join. */
    MOVED
}
