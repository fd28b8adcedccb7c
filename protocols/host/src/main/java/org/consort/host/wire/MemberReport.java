package org.consort.host.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A member's status, as it reports it to the others once a second.
 *
 * @param clock the sender's clock, in nanoseconds since an arbitrary moment
 * @param echo the receiver's clock in its last report, plus the time since that report arrived at the sender; 0 if none has arrived
 * @param index the last entry that it delivered
 * @param windowBytes what it has submitted and the protocol has not delivered yet
 * @param callbackBytes what waits for its listeners
 * @param pauses how many changes of the stack it has seen
 * @param pauseMicros for how long the last of them interrupted its deliveries
 * @param responseNanos how long the others should wait for its answers
 */
public record MemberReport(
        long clock,
        long echo,
        long index,
        long windowBytes,
        long callbackBytes,
        long pauses,
        long pauseMicros,
        long responseNanos) {

    /** Appends it. */
    public ByteWriter write(ByteWriter out) {
        return out.putLong(clock)
                .putLong(echo)
                .putLong(index)
                .putLong(windowBytes)
                .putLong(callbackBytes)
                .putLong(pauses)
                .putLong(pauseMicros)
                .putLong(responseNanos);
    }

    /** Reads one. */
    public static MemberReport read(ByteReader in) {
        MemberReport read = new MemberReport(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong());
        in.atEnd();
        return read;
    }
}
