package org.consort.views;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.consort.spi.protocol.GatedContext;

/**
 * The blocks of the current view that this member holds, in their total order. They are numbered 1, 2, 3 … without
 * gaps. A block is <em>stable</em> when every member of the view holds it. The log then delivers the block and discards
 * it.
 *
 * <p>The unstable blocks are limited to 704 KiB, because a view change sends them in one frame. Use the log only within
 * the calls that an {@link AbstractProtocol} makes to its subclass.
 */
public final class ViewLog {

    private static final int UNSTABLE_LIMIT_BYTES = BlockOrdering.HOLDINGS_LIMIT_BYTES - (64 << 10);

    private final GatedContext context;
    private final Consumer<BlockCopy> deliver;
    private final ArrayDeque<BlockCopy> unstable = new ArrayDeque<>();
    private long unstableBytes;
    private long stable;

    ViewLog(GatedContext context, Consumer<BlockCopy> deliver) {
        this.context = context;
        this.deliver = deliver;
    }

    /** The number of the last block, or 0 if the view has none yet. */
    public long end() {
        return stable + unstable.size();
    }

    /** Returns the number of the last block that was marked as stable, or 0 if there is none. */
    public long stable() {
        return stable;
    }

    /** A copy of the list of blocks from {@code stable() + 1} to {@code end()}. */
    public List<BlockCopy> unstable() {
        return List.copyOf(unstable);
    }

    /**
     * Gives a block the next number. Only one member may assign each number.
     *
     * @return false if the block was not added, because the log is full or the epoch has ended
     */
    public boolean append(BlockCopy block) {
        return !context.isShut() && add(block);
    }

    /**
     * Adds a block that another member has numbered. Does nothing unless the number is {@code end() + 1} and the log
     * has room, so acknowledge {@link #end}, and not the given number. The log always has room if this member has
     * marked as many blocks stable as the member that numbered the block.
     */
    public void accept(long number, BlockCopy block) {
        if (number == end() + 1) {
            add(block);
        }
    }

    /**
     * Delivers the blocks up to this number, except those that are delivered already. <b>Every member of the view must
     * hold them.</b> Otherwise a view change can lose a block that was delivered.
     *
     * @throws IllegalArgumentException if the number is greater than {@link #end}
     */
    public void markStable(long number) {
        if (number > end()) {
            throw new IllegalArgumentException(
                    "block " + number + " can't be stable: this member's log ends at " + end());
        }
        while (stable < number) {
            BlockCopy block = unstable.remove();
            unstableBytes -= block.encodedBytes();
            stable++;
            deliver.accept(block);
        }
    }

    /** Ends the view by delivering the blocks of the agreed cut that this member has not delivered yet. */
    void finish(Holdings cut) {
        markStable(Math.min(cut.after(), end()));
        long number = cut.after();
        for (BlockCopy block : cut.blocks()) {
            if (++number > stable) {
                stable++;
                deliver.accept(block);
            }
        }
        unstable.clear();
        unstableBytes = 0;
    }

    /** Empties the log for a new view. */
    void clear() {
        unstable.clear();
        unstableBytes = 0;
        stable = 0;
    }

    private boolean add(BlockCopy block) {
        if (unstableBytes + block.encodedBytes() > UNSTABLE_LIMIT_BYTES) {
            return false;
        }
        unstable.add(block);
        unstableBytes += block.encodedBytes();
        return true;
    }
}
