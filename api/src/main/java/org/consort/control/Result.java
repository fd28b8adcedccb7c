package org.consort.control;

import java.nio.ByteBuffer;
import org.consort.MemberId;

/**
 * The result of a change at one target.
 *
 * @param member the target; its incarnation is 0 if the change named it as a target, but it was not in the view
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
        /** The target member prepared the change successfully. */
        SUCCEEDED,
        /** The target failed to prepare the change. */
        FAILED,
        /**
         * The target prepared the change, but the change type is deterministic, and the target's result differs from
         * the result of most targets.
         */
        DIVERGED,
        /** The target left the view before it answered. */
        LOST,
        /** The decision was made without the target's answer. */
        NO_ANSWER
    }

    /** Keeps a read-only view of the value, without copying the bytes. */
    public Result {
        value = value.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer value() {
        return value.duplicate();
    }
}
