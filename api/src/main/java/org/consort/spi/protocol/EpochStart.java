package org.consort.spi.protocol;

import java.util.List;
import java.util.Objects;
import org.consort.Provisional;
import org.consort.View;

/** The state in which an epoch begins. It comes from the previous epoch or from a state transfer. */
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
     * Index of the next entry, greater than the view's. For a joiner it is the index right after its view. Members that
     * begin an epoch together continue after the entry that ended the last one, or begin with view 1. A member that
     * continues alone because an operator forced it begins right after its view.
     */
    public long nextIndex() {
        return nextIndex;
    }

    /**
     * This member's blocks that an earlier epoch did not deliver, oldest first. The protocol retains what it needs
     * during the call, and orders these blocks before anything that is submitted later. Best-effort blocks among them
     * have already been delivered here.
     */
    public List<Block> pending() {
        return pending;
    }

    /**
     * True if this member joins an epoch that others have begun; false if all members of the view begin it together.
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
