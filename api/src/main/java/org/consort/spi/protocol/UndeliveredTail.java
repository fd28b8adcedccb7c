package org.consort.spi.protocol;

import java.util.List;
import org.consort.Delivery;
import org.consort.Provisional;
import org.consort.View;

/**
 * The entries that a member holds but has not delivered. They are used when the group continues without a quorum,
 * because the missing members may have delivered and acknowledged them.
 *
 * @param progress at most 15 numbers, which are compared lexicographically to rank the members of an epoch. Of the
 *     compared members, the member with the greatest value must hold every entry that any of them holds and that any
 *     member may have delivered. The last number is negative if the member has no log that continues from its state
 * @param entries the entries in delivery order; borrowed until the next call of the protocol
 */
@Provisional
public record UndeliveredTail(List<Long> progress, List<Entry> entries) {

    /** An empty tail. */
    public static final UndeliveredTail NONE = new UndeliveredTail(List.of(), List.of());

    /** An element of the undelivered tail: either a block of messages or a view. */
    public sealed interface Entry {
        /** Returns the number of log indexes that this entry occupies. */
        default int indexes() {
            if (this instanceof Ordered ordered) {
                return ordered.block().level() == Delivery.ATOMIC
                        ? ordered.block().entries()
                        : 0;
            }
            return 1;
        }
    }

    /** An element of the undelivered tail that is a block of messages. */
    public record Ordered(Block block) implements Entry {}

    /** A view. Blocks after it may come from members that are not in earlier views. */
    public record Entered(View view) implements Entry {}

    /** Copies the lists. */
    public UndeliveredTail {
        progress = List.copyOf(progress);
        entries = List.copyOf(entries);
    }
}
