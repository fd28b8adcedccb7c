package org.consort.host.admission.policy;

import org.consort.host.kernel.context.End;

/**
 * Describes how a member ends, and derives from that what happens to the state in its memory. A log on disk is never
 * affected. See {@code docs/internals/adr/0041-retained-state.md}.
 *
 * @param cause why the member ends
 * @param request what the member's user has requested
 * @param isDistrusted whether a model has found that the member's state is wrong
 * @param isHandedOver whether the other members have agreed to continue without this member, and no member is missing
 *     whose side of a partition may still prevail
 */
public record MemberEnd(End cause, Request request, boolean isDistrusted, boolean isHandedOver) {

    /** Whether, and how, the user of a group has requested to leave it. */
    public enum Request {
        NONE,
        /** Leave temporarily, because the code that runs the group is about to be restarted. */
        SUSPEND,
        /** Leave, and save the group's state for the next process. */
        STOP,
        /** Leave, and discard the group's state. */
        DROP
    }

    /** What happens to a member's in-memory state when the member ends. */
    public enum Fate {
        /**
         * The state is retained. The next incarnation continues from it, and receives only the missed entries if
         * possible.
         */
        KEEP,
        /**
         * The state is retained as a last resort. The next incarnation receives the group's full state, and continues
         * from the retained state only if no member is left.
         */
        KEEP_FOR_FULL_TRANSFER,
        /** The state is written to a rescue file, because the node can't continue from it. */
        RESCUE,
        DROP
    }

    /**
     * Returns what happens to the member's state. It is kept unless the user drops it, or no node may continue from it.
     * The copies at other members are not relied on, because those members may end at the same time.
     */
    public Fate fate() {
        if (request == Request.DROP) {
            return Fate.DROP;
        }
        if (cause == End.FAILED || cause == End.DIVERGED) {
            return Fate.RESCUE;
        }
        if (isDistrusted) {
            return isHandedOver ? Fate.DROP : Fate.RESCUE;
        }
        return cause == End.EJECTED ? Fate.KEEP_FOR_FULL_TRANSFER : Fate.KEEP;
    }
}
