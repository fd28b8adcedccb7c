package org.consort.spi.protocol;

import java.util.List;
import java.util.Objects;
import org.consort.Provisional;
import org.consort.View;

/**
 * The initial state with which the host starts a protocol instance for an epoch. The state is taken from the previous
 * epoch or from a state transfer.
 */
public final class EpochStart {

    private final long epoch;
    private final View view;
    private final long nextIndex;
    private final List<Block> pending;
    private final boolean joins;
    private final VoterSet voters;

    /** Copies the list. */
    @Provisional
    public EpochStart(long epoch, View view, long nextIndex, List<Block> pending, boolean joins, VoterSet voters) {
        Objects.requireNonNull(view);
        this.epoch = epoch;
        this.view = view;
        this.nextIndex = nextIndex;
        this.pending = List.copyOf(pending);
        this.joins = joins;
        this.voters = voters;
    }

    /** Creates a start state, and derives {@code joins} from the view and the next index. */
    public EpochStart(long epoch, View view, long nextIndex, List<Block> pending) {
        this(epoch, view, nextIndex, pending, view.number() > 1 && nextIndex == view.index() + 1, VoterSet.NONE);
    }

    /** Number of the epoch that begins. */
    public long epoch() {
        return epoch;
    }

    /**
     * The view in which the epoch begins. This member is in it, unless it is {@linkplain DurableProtocol#resume
     * resumed}.
     */
    public View view() {
        return view;
    }

    /**
     * Returns the index of the next entry, which is greater than the view's index. For a joiner, it is the index right
     * after the joiner's view. Members that begin an epoch together either continue after the entry that ended the
     * previous epoch, or begin with view 1. A member that continues alone because an operator forced it begins right
     * after its view.
     */
    public long nextIndex() {
        return nextIndex;
    }

    /**
     * Returns this member's blocks that an earlier epoch did not deliver, oldest first. The protocol must retain the
     * blocks that it needs before its start method returns, and must order these blocks before anything that is
     * submitted later. Best-effort blocks among them have already been delivered here.
     */
    public List<Block> pending() {
        return pending;
    }

    /**
     * Returns true if this member joins an epoch that other members have already begun, and false if all members of the
     * view begin the epoch together.
     */
    public boolean joins() {
        return joins;
    }

    /** The voters as they were last {@linkplain DurableContext#voters reported} in the previous epoch. */
    @Provisional
    public VoterSet voters() {
        return voters;
    }
}
