package org.consort.quorum;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;

/**
 * Holds this member's own blocks, with their sequence numbers, until they are committed. The blocks are sent to the
 * current leader, and are retransmitted as often as necessary.
 */
final class PendingBlocks {

    private final RaftLog log;
    private final MessageSender sender;
    private final Deque<Block> blocks = new ArrayDeque<>();
    private int ordinal;
    private long first = 1;
    private long sent;
    private long lastDelivered;
    private long bytes;

    PendingBlocks(int ordinal, RaftLog log, MessageSender sender) {
        this.ordinal = ordinal;
        this.log = log;
        this.sender = sender;
    }

    /** The ordinal of this member; -1 until a process that has restarted is in a view. */
    int ordinal() {
        return ordinal;
    }

    void admitted(int as) {
        ordinal = as;
    }

    /** Returns the total size of this member's submitted blocks that are not committed yet. */
    long bytes() {
        return bytes;
    }

    /** Adds a block that this member has submitted, and retains its slab. */
    void submit(Block block) {
        block.slab().retain();
        blocks.addLast(
                block.origin() == ordinal
                        ? block
                        : new Block(
                                ordinal, block.level(), block.entries(), block.slab(), block.offset(), block.length()));
        bytes += block.length();
    }

    /** The block with this number, if it is not committed yet. */
    Optional<Block> find(long number) {
        if (number < first || number >= first + blocks.size()) {
            return Optional.empty();
        }
        long at = first;
        for (Block block : blocks) {
            if (at++ == number) {
                return Optional.of(block);
            }
        }
        return Optional.empty();
    }

    /** Returns the last sequence number that was assigned to a block. */
    long last() {
        return first + blocks.size() - 1;
    }

    /** Returns true if all pending blocks have been appended to this member's log. */
    boolean isAllInLog() {
        return log.lastNumber(ordinal) >= last();
    }

    /**
     * Takes over the pending blocks of an earlier epoch. That epoch has already delivered the {@code BEST_EFFORT}
     * blocks among them, so they are not delivered again.
     */
    void resume(List<Block> pending) {
        pending.forEach(this::submit);
        lastDelivered = last();
    }

    /** Delivers this member's new {@code BEST_EFFORT} blocks locally, without waiting for the leader. */
    void deliverBestEffort(CommitDelivery delivery) {
        if (lastDelivered == last()) {
            return;
        }
        long number = first;
        for (Block block : blocks) {
            if (number > lastDelivered) {
                delivery.deliverBestEffort(number, block);
            }
            number++;
        }
        lastDelivered = last();
    }

    /** Releases the committed block with this sequence number, and all earlier blocks. */
    void committed(long number) {
        while (first <= number && !blocks.isEmpty()) {
            Block done = blocks.removeFirst();
            bytes -= done.length();
            done.slab().release();
            first++;
        }
    }

    /** Schedules all blocks that are not in this member's log to be sent again, because earlier frames may be lost. */
    void retransmit() {
        sent = log.lastNumber(ordinal);
    }

    /** Called at the leader: appends all blocks that the log lacks. */
    boolean append(CommitDelivery delivery, long term) {
        if (isAllInLog()) {
            return false;
        }
        boolean any = false;
        long next = first;
        for (Block block : blocks) {
            if (next > log.lastNumber(ordinal)) {
                delivery.onAppended(log.append(term, new EntryContent.BlockEntry(next, block)));
                any = true;
            }
            next++;
        }
        return any;
    }

    /** Sends the leader the blocks that have not been sent to it yet. */
    void sendTo(MemberId leader) {
        sent = Math.max(sent, log.lastNumber(ordinal));
        while (sent < last()) {
            long upTo = sendSome(leader);
            if (upTo == sent) {
                return;
            }
            sent = upTo;
        }
    }

    private long sendSome(MemberId leader) {
        Frame frame = sender.begin(MessageKind.SUBMIT);
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int count = 0;
        long number = first - 1;
        for (Block block : blocks) {
            number++;
            if (number <= sent) {
                continue;
            }
            if (count > 0
                    && frame.length() + MessageKind.BLOCK_HEADER_BYTES + block.length() > AppendEntries.FRAME_BYTES) {
                number--;
                break;
            }
            EntryCodec.writeBlock(frame, number, block);
            count++;
        }
        frame.setInt(countAt, count);
        return sender.send(leader, frame) ? number : sent;
    }

    /** The submitted blocks that are not committed yet, oldest first, each retained for the caller. */
    List<Block> undelivered() {
        for (Block block : blocks) {
            block.slab().retain();
        }
        return new ArrayList<>(blocks);
    }

    /** Removes all pending blocks, and releases their slabs. */
    void clear() {
        blocks.forEach(block -> block.slab().release());
        blocks.clear();
    }
}
