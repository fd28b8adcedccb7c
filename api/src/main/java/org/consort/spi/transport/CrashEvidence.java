package org.consort.spi.transport;

/**
 * The kinds of evidence from which a transport concludes that a process has ended. Silence is not evidence. A process
 * that has sent a goodbye message may have closed its port and still be running. {@link #PORT_CLOSED} is therefore not
 * reported for such a process until a link to it is up again.
 */
public enum CrashEvidence {
    /**
     * A link broke without a goodbye message, and the member's port now refuses connections. A firewall can also cause
     * this.
     */
    PORT_CLOSED,
    /** A later incarnation of the same node has answered, so the earlier incarnation must have ended. */
    NEW_INCARNATION
}
