package org.consort.ratis;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.MemberCodec;

/**
 * An entry of Ratis's log. Its encoding, with field sizes in bytes, is {@code origin 4 | number 8 | kind 1 |
 * operation}.
 *
 * @param origin the ordinal of the member that submitted the command
 * @param number the sequence number among that member's commands in this epoch, starting at 1
 */
record Command(int origin, long number, Operation operation) {

    /**
     * The maximum size of a command. It is large enough for a block, and small enough for an {@code AppendEntries}
     * request.
     */
    static final int LIMIT_BYTES = Block.LIMIT_BYTES + 64;

    private enum Kind {
        START,
        DELIVER,
        PROGRESS,
        JOIN,
        LEAVE,
        REMOVE
    }

    sealed interface Operation {}

    /**
     * The first command of each member that begins the epoch. A joiner that replays the log learns the epoch's initial
     * members from it.
     */
    record Start(long view, int nextOrdinal, List<Integer> ordinals) implements Operation {}

    record Deliver(Block block) implements Operation {}

    /** Reports that the origin has applied the log up to this {@linkplain OrderingState#offset offset}. */
    record Progress(long offset) implements Operation {}

    /**
     * Adds a member. The command is valid only in the view with this number, because the origin has checked the join
     * against that view.
     */
    record Join(long view, Member joiner) implements Operation {}

    /** Asks the current leader, and any later leader, to remove the origin from the group. */
    record Leave() implements Operation {}

    /**
     * Removes a member that is not a voter. The command is valid only in this term, because the next leader may make
     * the member a voter again.
     */
    record Remove(long term, int ordinal) implements Operation {}

    byte[] encode() {
        Frame out = new Frame().putInt(origin).putLong(number);
        if (operation instanceof Deliver deliver) {
            Block block = deliver.block();
            out.putByte(Kind.DELIVER.ordinal()).putByte(block.level().ordinal()).putInt(block.entries());
            out.putInt(block.length()).putRange(block.slab(), block.offset(), block.length());
        } else if (operation instanceof Start start) {
            out.putByte(Kind.START.ordinal()).putLong(start.view()).putInt(start.nextOrdinal());
            out.putInt(start.ordinals().size());
            start.ordinals().forEach(out::putInt);
        } else if (operation instanceof Progress progress) {
            out.putByte(Kind.PROGRESS.ordinal()).putLong(progress.offset());
        } else if (operation instanceof Join join) {
            MemberCodec.write(out.putByte(Kind.JOIN.ordinal()).putLong(join.view()), join.joiner());
        } else if (operation instanceof Remove remove) {
            out.putByte(Kind.REMOVE.ordinal()).putLong(remove.term()).putInt(remove.ordinal());
        } else {
            out.putByte(Kind.LEAVE.ordinal());
        }
        byte[] bytes = new byte[out.length()];
        out.writeTo(ByteBuffer.wrap(bytes));
        return bytes;
    }

    /**
     * Reads a command. The block of a {@code Deliver} command refers to the given array instead of copying it.
     *
     * @throws MalformedException if the bytes are not a command
     */
    static Command decode(byte[] bytes) {
        ByteReader in = ByteReader.of(bytes);
        int origin = in.getOrdinal();
        long number = in.getCounter();
        Operation operation = switch (in.getEnum(Kind.values())) {
            case START -> new Start(in.getCounter(), in.getOrdinal(), in.getList(LIMIT_BYTES, ByteReader::getOrdinal));
            case DELIVER -> new Deliver(readBlock(origin, in));
            case PROGRESS -> new Progress(in.getCounter());
            case JOIN -> new Join(in.getCounter(), MemberCodec.read(in));
            case LEAVE -> new Leave();
            case REMOVE -> new Remove(in.getCounter(), in.getOrdinal());
        };
        in.atEnd();
        return new Command(origin, number, operation);
    }

    private static Block readBlock(int origin, ByteReader in) {
        Delivery level = in.getEnum(Delivery.values());
        int entries = in.getInt(1, Block.LIMIT_ENTRIES);
        int length = in.count(Block.LIMIT_BYTES, 1);
        return new Block(origin, level, entries, in.slab(), in.skip(length), length);
    }
}
