package org.consort;

/**
 * Specifies under which circumstances a change of the stack is forced; see {@link GroupAdmin#changeStack(ProtocolStack,
 * Force)}.
 */
public enum Force {
    /** Force the change only if the protocol can no longer order messages at any reachable member. */
    IF_BLOCKED,
    /**
     * Force the change even if the protocol still orders messages. Submissions that unreachable members acknowledge may
     * then be lost.
     */
    EVEN_IF_ORDERING
}
