package org.consort.spi.transport;

/**
 * Why a transport believes that a process has ended. Silence is not evidence. A process that has said goodbye may have
 * closed its port and still be running. {@link #PORT_CLOSED} is therefore not reported for it until a link to it is up
 * again.
 */
public enum CrashEvidence {
    /**
     * A link broke without a goodbye, and the member's port now refuses connections. A firewall can cause this, too.
     */
    PORT_CLOSED,
    /** A later incarnation of the same name answers. */
    NEW_INCARNATION
}
