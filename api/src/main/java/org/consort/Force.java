package org.consort;

/** When an operator may force a change of the stack; see {@link GroupAdmin#changeStack(ProtocolStack, Force)}. */
public enum Force {
    /** Force the change only if the protocol can no longer order messages at any reachable member. */
    IF_BLOCKED,
    /**
     * Force the change even if the protocol still orders messages. Submissions that unreachable members acknowledge may
     * then be lost.
     */
    EVEN_IF_ORDERING
}
