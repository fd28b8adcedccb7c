package org.consort;

import java.nio.ByteBuffer;

/** The outcome of a submission. There are three possible outcomes, not two. */
public sealed interface Outcome {

    /**
     * The submission is in the log, once, at every member of this and of all later views.
     *
     * <p>A message of level {@link Delivery#BEST_EFFORT} or {@link Delivery#RELIABLE} is not an entry of the log: its receipt has the index of the
     * entry before it.
     *
     * @param receipt the position in the log
     * @param result the response of the abstraction that applied the entry; read-only, empty if there is none
     */
    record Acknowledged(Receipt receipt, ByteBuffer result) implements Outcome {

        /** The result. Each call returns a buffer with its own position. */
        @Override
        public ByteBuffer result() {
            return result.asReadOnlyBuffer();
        }

        /** The receipt and the length of the result. */
        @Override
        public String toString() {
            return "Acknowledged[receipt=" + receipt + ", result=" + result.remaining() + " bytes]";
        }
    }

    /**
     * The submission is not in the log and never will be. It is safe to submit it again.
     *
     * @param reason why
     * @param detail a message for operators: what happened and what to do
     */
    record Rejected(Reason reason, String detail) implements Outcome {}

    /**
     * The submission may be in the log, or may yet be added to it.
     *
     * @param detail a message for operators: what happened and what to do
     */
    record Unknown(String detail) implements Outcome {}

    /** Why a submission was rejected. */
    enum Reason {
        /** A limit is reached, because the group is slower than its submitters. Try again later. */
        BUSY,
        /** Too few members can be reached to find out in time whether this member is up to date. Try again later. */
        BLOCKED,
        /** The payload is larger than the group's limit. */
        TOO_LARGE,
        /** The node is not in the group yet, or no longer. */
        NOT_A_MEMBER,
        /** The group, the abstraction or its addressed part does not exist. */
        NO_SUCH_TARGET,
        /** The abstraction has refused the request. */
        REFUSED
    }

    /** The receipt, for callers that treat every other outcome as an error. */
    default Receipt orThrow() {
        if (this instanceof Acknowledged a) {
            return a.receipt();
        }
        throw new IllegalStateException(toString());
    }
}
