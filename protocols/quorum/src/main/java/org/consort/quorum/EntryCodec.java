package org.consort.quorum;

import java.util.List;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.MemberCodec;

/** Encodes and decodes Raft log entries, for both network frames and records on disk. */
final class EntryCodec {

    private static final Delivery[] LEVELS = Delivery.values();

    private EntryCodec() {}

    /**
     * Writes an entry for the member with the ordinal {@code receiver}. The receiver already has its own blocks, so
     * such a block is written as its sequence number only.
     */
    static void write(Frame frame, LogEntry entry, int receiver) {
        EntryContent content = entry.content();
        if (content instanceof EntryContent.BlockEntry blockEntry) {
            boolean own = blockEntry.block().origin() == receiver;
            frame.putByte(own ? MessageKind.ENTRY_OWN : MessageKind.ENTRY_BLOCK).putLong(entry.term());
            if (own) {
                frame.putLong(blockEntry.number());
            } else {
                frame.putInt(blockEntry.block().origin());
                writeBlock(frame, blockEntry.number(), blockEntry.block());
            }
        } else if (content instanceof EntryContent.ViewEntry viewEntry) {
            frame.putByte(MessageKind.ENTRY_VIEW).putLong(entry.term());
            writeView(frame, viewEntry.view());
        } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry) {
            frame.putByte(MessageKind.ENTRY_CONFIG).putLong(entry.term());
            configurationEntry.config().write(frame);
        } else {
            frame.putByte(MessageKind.ENTRY_NO_OP).putLong(entry.term());
        }
    }

    /**
     * Reads the content of an entry whose kind and term have already been read. A block that was written as its
     * sequence number only is read by {@link AppendEntries} instead.
     */
    static EntryContent read(int kind, ByteReader in, View like) {
        return switch (kind) {
            case MessageKind.ENTRY_NO_OP -> EntryContent.NoOp.AT_ALL;
            case MessageKind.ENTRY_BLOCK -> readBlock(in, in.getOrdinal());
            case MessageKind.ENTRY_VIEW -> new EntryContent.ViewEntry(readView(in, like));
            case MessageKind.ENTRY_CONFIG -> new EntryContent.ConfigurationEntry(VoterConfiguration.read(in));
            default -> throw new org.consort.spi.MalformedException("unknown entry kind: " + kind);
        };
    }

    static void writeBlock(Frame frame, long number, Block block) {
        frame.putLong(number)
                .putByte(block.level().ordinal())
                .putInt(block.entries())
                .putInt(block.length())
                .putRange(block.slab(), block.offset(), block.length());
    }

    /** Reads a block. The block refers to the reader's slab without retaining it. */
    static EntryContent.BlockEntry readBlock(ByteReader in, int origin) {
        long number = in.getCounter();
        in.check(number > 0, "a block without a number");
        int level = in.getByte();
        in.check(level < LEVELS.length, "unknown delivery level");
        int entries = in.getInt();
        in.check(entries > 0 && entries <= Block.LIMIT_ENTRIES, "entries out of range");
        int length = in.count(Block.LIMIT_BYTES, 1);
        int at = in.skip(length);
        return new EntryContent.BlockEntry(number, new Block(origin, LEVELS[level], entries, in.slab(), at, length));
    }

    static void writeView(Frame frame, View view) {
        frame.putLong(view.number()).putInt(view.nextOrdinal());
        MemberCodec.write(frame, view.members());
    }

    static View readView(ByteReader in, View like) {
        long number = in.getCounter();
        int nextOrdinal = in.getOrdinal();
        List<Member> members = MemberCodec.readAll(in, VoterConfiguration.VOTER_LIMIT);
        in.check(!members.isEmpty(), "a view without members");
        for (int rank = 1; rank < members.size(); rank++) {
            in.check(members.get(rank).ordinal() > members.get(rank - 1).ordinal(), "members out of order");
        }
        in.check(members.get(members.size() - 1).ordinal() < nextOrdinal, "an ordinal that is not assigned yet");
        return new View(like.timeline(), number, 0, like.policy(), like.quorumOf(), nextOrdinal, members);
    }
}
