package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The status that a member reports to the other members once a second.
 *
 * @param clock the sender's clock, in nanoseconds since an arbitrary moment
 * @param echo the receiver's clock in its last report, plus the time since that report arrived at the sender; 0 if none
 *     has arrived
 * @param index the index of the last entry that the sender has delivered
 * @param windowBytes the bytes that the sender has submitted and that the protocol has not delivered yet
 * @param callbackBytes the bytes that are queued for the sender's listeners
 * @param pauses how many stack changes the sender has seen
 * @param pauseMicros how long the last stack change interrupted the sender's deliveries
 * @param responseNanos how long the other members should wait for the sender's answers
 * @param capacity the memory that the sender has for the group
 */
public record MemberReport(
        long clock,
        long echo,
        long index,
        long windowBytes,
        long callbackBytes,
        long pauses,
        long pauseMicros,
        long responseNanos,
        Capacity capacity) {

    /**
     * The memory that a node has for one group.
     *
     * @param groupBytes the group's part of the heap, of which its buffers take their shares
     * @param stateBytes how large the group's state may become
     */
    public record Capacity(long groupBytes, long stateBytes) {

        /** Returns the component-wise minimum of the two capacities. */
        public Capacity min(Capacity other) {
            return new Capacity(Math.min(groupBytes, other.groupBytes), Math.min(stateBytes, other.stateBytes));
        }

        /**
         * Returns true if the two capacities differ so much that the change must be reported before the next regular
         * report.
         */
        public boolean isFarFrom(Capacity other) {
            return groupBytes != other.groupBytes || Math.abs(stateBytes - other.stateBytes) > groupBytes / 256;
        }
    }

    public ByteWriter write(ByteWriter out) {
        return out.putLong(clock)
                .putLong(echo)
                .putLong(index)
                .putLong(windowBytes)
                .putLong(callbackBytes)
                .putLong(pauses)
                .putLong(pauseMicros)
                .putLong(responseNanos)
                .putLong(capacity.groupBytes())
                .putLong(capacity.stateBytes());
    }

    public static MemberReport read(ByteReader in) {
        MemberReport read = new MemberReport(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Capacity(in.getLong(0, Long.MAX_VALUE), in.getLong(0, Long.MAX_VALUE)));
        in.atEnd();
        return read;
    }
}
