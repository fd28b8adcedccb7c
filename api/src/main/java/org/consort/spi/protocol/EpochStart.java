package org.consort.spi.protocol;

import java.util.List;
import java.util.Objects;
import org.consort.View;

/**
 * The state in which an epoch begins. It comes from the previous epoch or from a state transfer.
 *
 * @param epoch number of the epoch that begins
 * @param view the view in which it begins; this member is in it, unless it is {@linkplain DurableProtocol#resume
 *     resumed}
 * @param nextIndex index of the next entry, greater than the view's. For a joiner it is the index right after its view.
 *     Members that begin an epoch together continue after the entry that ended the last one, or begin with view 1. A
 *     member that continues alone because an operator forced it begins right after its view
 * @param pending this member's blocks that an earlier epoch did not deliver, oldest first. The protocol retains what it
 *     needs during the call, and orders these blocks before anything that is submitted later. Best-effort blocks among
 *     them have already been delivered here
 * @param joins true if this member joins an epoch that others have begun; false if all members of the view begin it
 *     together
 * @param voters as they were last {@linkplain DurableContext#voters reported} in the previous epoch
 */
public record EpochStart(long epoch, View view, long nextIndex, List<Block> pending, boolean joins, VoterSet voters) {

    /** Copies the list. */
    public EpochStart {
        Objects.requireNonNull(view);
        pending = List.copyOf(pending);
    }

    /** Creates a start state, and derives {@code joins} from the view and the next index. */
    public EpochStart(long epoch, View view, long nextIndex, List<Block> pending) {
        this(epoch, view, nextIndex, pending, view.number() > 1 && nextIndex == view.index() + 1, VoterSet.NONE);
    }
}
