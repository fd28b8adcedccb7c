package org.consort.control;

import java.nio.ByteBuffer;
import org.consort.MemberId;

/**
 * The result of a change at one target.
 *
 * @param member the target; its incarnation is 0 if it was named but not in the view
 * @param kind the kind of result
 * @param value the result, or its SHA-256 if it is longer than {@link #VALUE_LIMIT}; empty where there is none.
 *     Read-only.
 * @param reason a message that explains why there is no value; empty if there is one
 */
public record Result(MemberId member, Kind kind, ByteBuffer value, String reason) {

    /** The maximum size of a result that is recorded in full, in bytes. */
    public static final int VALUE_LIMIT = 1000;

    /** The kind of result. */
    public enum Kind {
        /** The target prepared the change. */
        SUCCEEDED,
        /** The target failed to prepare the change. */
        FAILED,
        /** The target prepared it, but its result differs from that of most targets, and the type is deterministic. */
        DIVERGED,
        /** The target left the view before it answered. */
        LOST,
        /** The decision was made without the target's answer. */
        NO_ANSWER
    }

    /** Takes a view of the value. */
    public Result {
        value = value.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer value() {
        return value.duplicate();
    }
}
