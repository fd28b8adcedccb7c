package org.consort.host.kernel.context;

/** Why a member ends. */
public enum End {
    /** Its user has asked for that. */
    LEFT,
    /** A view was formed without it. */
    EXCLUDED,
    /** It yields to another timeline, which may lack some of its entries. */
    DIVERGED,
    /** It can't continue as this incarnation, for example because a module is missing. */
    MUST_REJOIN,
    /** It has met a fault that another incarnation would meet again, or it blocks the other members. */
    FAILED,
    /** Its protocol threw an exception, or hangs. Its state is intact. */
    PROTOCOL_FAILED,
    /** It was ejected, so that it starts again with the group's state. */
    EJECTED,
    /** The group runs on another transport. */
    MOVED
}
