package org.consort.host.admission.policy;

import org.consort.host.kernel.context.End;

/**
 * The facts about a member that ends, and what follows from them for the state in its memory. A log on disk is never
 * affected. See {@code docs/internals/adr/0041-retained-state.md}.
 *
 * @param cause why it ends
 * @param request what its user has asked for
 * @param isDistrusted whether a model has found that its state is wrong
 * @param isHandedOver whether the other members have agreed to continue without it, and none was left out whose side of
 *     a partition may yet win
 */
public record MemberEnd(End cause, Request request, boolean isDistrusted, boolean isHandedOver) {

    /** What the user of a group has asked for. */
    public enum Request {
        NONE,
        /** To leave for now, because the code that runs the group is about to be restarted. */
        SUSPEND,
        /** To leave, and to forget the group. */
        LEAVE
    }

    /** What happens to the state. */
    public enum Fate {
        /** The next incarnation continues from it, with the entries that it has missed if possible. */
        KEEP,
        /** The next incarnation gets the group's state, and continues from this one only if no member is left. */
        KEEP_FOR_FULL_TRANSFER,
        /** It is written to a rescue file, because the node can't continue from it. */
        RESCUE,
        DROP
    }

    /**
     * The state is kept unless the user drops it, or nobody may continue from it. The others may end at the same time,
     * so their copies don't count.
     */
    public Fate fate() {
        if (request == Request.LEAVE) {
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
