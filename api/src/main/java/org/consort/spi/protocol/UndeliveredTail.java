package org.consort.spi.protocol;

import java.util.List;
import org.consort.View;

/**
 * What a member has and has not delivered, for an operator who forces the group to continue with the reachable members. Members that are
 * lost may have delivered and acknowledged it.
 *
 * @param standing compared element by element, where the first difference decides. Of several members of an epoch, the one with the greatest value
 *     has everything that any of them has and that any member may have delivered
 * @param entries in the order of delivery; borrowed until the next call of the protocol
 */
public record UndeliveredTail(List<Long> standing, List<Entry> entries) {

    /** Nothing. */
    public static final UndeliveredTail NONE = new UndeliveredTail(List.of(), List.of());

    /** A block or a view. */
    public sealed interface Entry {}

    /** A block. */
    public record Ordered(Block block) implements Entry {}

    /** A view. Blocks after it may come from members that are not in the views before. */
    public record Entered(View view) implements Entry {}

    /** Copies the lists. */
    public UndeliveredTail {
        standing = List.copyOf(standing);
        entries = List.copyOf(entries);
    }
}
