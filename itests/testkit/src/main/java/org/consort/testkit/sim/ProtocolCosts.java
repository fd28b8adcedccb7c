package org.consort.testkit.sim;

import org.consort.spi.protocol.ProtocolFactory;

/**
 * The cost of one atomic message with a protocol, measured in the simulator. The same arguments give the same figures
 * on any machine.
 *
 * <p>The members send one message at a time, so nothing is batched. This is the case that the literature analyzes.
 * Every ordered pair of consecutive senders occurs once, and the figures are the means over all messages. Every frame
 * takes {@link #HOP_NANOS}, whatever its size, and processing takes no time. The protocol has its default settings.
 *
 * @param frames the frames that all members send for one message
 * @param bytes the size of these frames, without the headers of the host and the transport
 * @param busiestLinkShare the largest share of these bytes that one member sends over its network link, from 0 to 1
 * @param hops the time from the submission until the last member has delivered the message, in hops
 * @param crashPauseNanos the time from the crash of the {@linkplain org.consort.spi.protocol.Protocol#leader leader}
 *     until the survivors have delivered a new message from each survivor. The survivors learn of the crash after one
 *     hop, so this does not include the time to detect a silent member
 */
public record ProtocolCosts(double frames, double bytes, double busiestLinkShare, double hops, long crashPauseNanos) {

    /** The simulated one-way network delay of a frame: 0.1 ms. */
    public static final long HOP_NANOS = 100_000;

    /** The size of each message that is submitted in the measurement. */
    public static final int MESSAGE_BYTES = 1_000;

    /** The smallest group that has a majority after a crash. */
    public static final int MIN_MEMBERS = 3;

    /** The largest group that is measured. */
    public static final int MAX_MEMBERS = 16;

    /**
     * Measures the costs by simulating a group on the calling thread, and checks every property of the run.
     *
     * @throws IllegalArgumentException if the number of members is out of range, or the protocol is not
     *     {@linkplain ProtocolFactory#isDeterministic deterministic}
     * @throws IllegalStateException if the protocol violates a property, or does not deliver a message
     */
    public static ProtocolCosts measure(ProtocolFactory protocol, int members, long seed) {
        if (members < MIN_MEMBERS || members > MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "the group must have " + MIN_MEMBERS + " to " + MAX_MEMBERS + " members, not " + members);
        }
        if (!protocol.isDeterministic()) {
            throw new IllegalArgumentException(
                    "protocol " + protocol.type() + " is not deterministic, so only real processes can measure it");
        }
        return new CostMeter(protocol, members, seed).measure();
    }
}
