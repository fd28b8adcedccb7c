package org.consort.control;

import java.nio.ByteBuffer;
import org.consort.MemberId;

/**
 * The result of a change at one target.
 *
 * @param member the target; of a member that was named but not in the view, only the name is known (incarnation 0)
 * @param kind the kind of result
 * @param value the result, or its SHA-256 if it is longer than {@link #VALUE_LIMIT}; empty where there is none. Read-only.
 * @param reason why there is no result, for a person; empty if there is one
 */
public record Result(MemberId member, Kind kind, ByteBuffer value, String reason) {

    /** The longest result on which the group agrees in full, in bytes. */
    public static final int VALUE_LIMIT = 1000;

    /** The kind of result. */
    public enum Kind {
        /** The target prepared it. */
        SUCCEEDED,
        /** The target could not. */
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
