package org.consort.quorum;

import java.util.Optional;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;

/**
 * Raft's AppendEntries message, with which a leader replicates its log. It contains the entries after a position, and
 * the progress of the group.
 *
 * @param prevPosition the position before the first entry
 * @param prevTerm the term of that position
 * @param committed the leader's commit position
 * @param held the last position that all members hold; entries up to this position need not be kept
 * @param round the heartbeat round, which the follower echoes in its response
 * @param stuck true if the leader is unable to commit
 * @param quiescent true if the leader is going to send no more heartbeats after this message
 * @param sentNanos the time at which the message was sent, by the leader's clock
 * @param unansweredNanos how long the leader has been waiting for the responses of a quorum
 * @param terms the terms of the entries
 * @param contents the entries; blocks are borrowed from the frame's slab
 */
@SuppressWarnings("ArrayRecordComponent")
record AppendEntries(
        long prevPosition,
        long prevTerm,
        long committed,
        long held,
        long round,
        boolean stuck,
        boolean quiescent,
        long sentNanos,
        long unansweredNanos,
        long[] terms,
        EntryContent[] contents) {

    /**
     * The maximum size of a frame with several entries; a larger frame contains only one block. Frames are kept small
     * because heartbeats queue behind them, and because the entries of a frame are acknowledged together.
     */
    static final int FRAME_BYTES = 8 << 10;

    private static final long UNANSWERED_LIMIT_NANOS = 3_600_000_000_000L;
    private static final int ENTRIES_LIMIT = 1 << 12;

    /** The header fields that the leader sends to every member, which describe the progress of the group. */
    record Marks(
            long committed,
            long held,
            long round,
            boolean stuck,
            boolean quiescent,
            long nowNanos,
            long unansweredNanos) {}

    /**
     * Writes a message with the next entries for a member: as many as fit, up to the position {@code last}. Returns the
     * number of entries written.
     */
    static int write(Frame frame, RaftLog log, Progress to, long last, Marks marks) {
        int receiver = log.ordinalOf(to.id());
        long before = to.next() - 1;
        frame.putLong(before).putLong(log.termAt(before));
        frame.putLong(marks.committed()).putLong(marks.held()).putLong(marks.round());
        frame.putByte(marks.stuck() ? 1 : 0).putByte(marks.quiescent() ? 1 : 0);
        frame.putLong(marks.nowNanos()).putLong(marks.unansweredNanos());
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int header = frame.length();
        int count = 0;
        while (before + count < last && count < ENTRIES_LIMIT && to.hasRoom(frame.length() - header)) {
            LogEntry entry = log.at(before + count + 1);
            if (count > 0 && frame.length() + entry.bytes() + 2 * MessageKind.BLOCK_HEADER_BYTES > FRAME_BYTES) {
                break;
            }
            EntryCodec.write(frame, entry, receiver);
            count++;
        }
        frame.setInt(countAt, count);
        return count;
    }

    /** Decodes a message without changing any state. */
    static AppendEntries read(ByteReader in, RaftLog log, PendingBlocks pending, long committedHere) {
        long before = in.getCounter();
        long beforeTerm = in.getCounter();
        long committed = in.getCounter();
        long held = in.getCounter();
        long round = in.getCounter();
        boolean stuck = in.getFlag();
        boolean quiescent = in.getFlag();
        long sentNanos = in.getLong();
        long unansweredNanos = Math.min(in.getCounter(), UNANSWERED_LIMIT_NANOS);
        int count = in.count(ENTRIES_LIMIT, MessageKind.MIN_ENTRY_BYTES);
        long[] terms = new long[count];
        EntryContent[] contents = new EntryContent[count];
        for (int i = 0; i < count; i++) {
            int kind = in.getByte();
            terms[i] = in.getCounter();
            in.check(terms[i] >= (i == 0 ? beforeTerm : terms[i - 1]), "decreasing terms");
            contents[i] = kind == MessageKind.ENTRY_OWN
                    ? own(in, pending, before + 1 + i > committedHere)
                    : EntryCodec.read(kind, in, log.view());
        }
        in.atEnd();
        return new AppendEntries(
                before,
                beforeTerm,
                committed,
                held,
                round,
                stuck,
                quiescent,
                sentNanos,
                unansweredNanos,
                terms,
                contents);
    }

    /**
     * Reads a reference to one of this member's own blocks, which the leader sends by number only. If the entry is
     * already committed here, the block may have been released, and a no-op is returned in its place.
     */
    private static EntryContent own(ByteReader in, PendingBlocks pending, boolean needed) {
        long number = in.getCounter();
        Optional<Block> block = pending.find(number);
        in.check(block.isPresent() || !needed, "a block that its origin does not know");
        return block.isPresent() ? new EntryContent.BlockEntry(number, block.get()) : EntryContent.NoOp.AT_ALL;
    }

    int count() {
        return contents.length;
    }

    /** Returns the content of the i-th entry, given the index at which that entry begins in the group's log. */
    EntryContent contentAt(int i, long index) {
        return at(contents[i], index);
    }

    /**
     * Sets the log index in a decoded view entry, because views are sent without their index. Other content is returned
     * unchanged.
     */
    static EntryContent at(EntryContent content, long index) {
        return content instanceof EntryContent.ViewEntry entry
                ? new EntryContent.ViewEntry(at(entry.view(), index))
                : content;
    }

    static View at(View view, long index) {
        return new View(
                view.timeline(),
                view.number(),
                index,
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal(),
                view.members());
    }
}
