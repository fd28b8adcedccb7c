package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A member's status, as it reports it to the others once a second.
 *
 * @param clock the sender's clock, in nanoseconds since an arbitrary moment
 * @param echo the receiver's clock in its last report, plus the time since that report arrived at the sender; 0 if none
 *     has arrived
 * @param index the last entry that it delivered
 * @param windowBytes what it has submitted and the protocol has not delivered yet
 * @param callbackBytes what waits for its listeners
 * @param pauses how many changes of the stack it has seen
 * @param pauseMicros for how long the last of them interrupted its deliveries
 * @param responseNanos how long the others should wait for its answers
 * @param capacity what it can hold for the group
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

        /** The minimum of the two capacities. */
        public Capacity min(Capacity other) {
            return new Capacity(Math.min(groupBytes, other.groupBytes), Math.min(stateBytes, other.stateBytes));
        }

        /** Whether the difference is too large to wait for the next regular report. */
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
