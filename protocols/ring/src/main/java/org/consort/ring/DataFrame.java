package org.consort.ring;

import org.consort.Delivery;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;

/**
 * Decodes the DATA frame that travels around the ring, which contains watermarks, a part of the total order, and
 * blocks. A first pass checks the whole frame and changes nothing; a second pass applies it.
 *
 * <pre>
 * stable 8 | everywhere 8 | first number 8 | ranges 4 | { origin 1 | count 4 } | blocks 4 | { block }
 * block: origin 1 | level 1 | entries 4 | sequence 8 | length 4 | bytes
 * </pre>
 */
final class DataFrame {

    static final int BLOCK_HEADER_BYTES = 18;

    /**
     * The maximum count of block numbers that may wait for delivery. The send windows keep correct members far below
     * this limit.
     */
    private static final int NUMBERS_LIMIT = 4 * NumberRange.LIMIT;

    /**
     * The maximum total size of the blocks that are held for one origin. A correct member's send window keeps it far
     * below this limit.
     */
    private static final long ORIGIN_LIMIT_BYTES = 1L << 27;

    private static final int BLOCKS_LIMIT = 1 << 16;
    private static final Delivery[] LEVELS = Delivery.values();

    private final ViewLog log;
    private final RingTopology ring;

    private interface BlockConsumer {
        void accept(int origin, Block block);
    }

    DataFrame(ViewLog log) {
        this.log = log;
        this.ring = log.ring();
    }

    static void writeBlock(Frame frame, int origin, long seq, Block block) {
        frame.putByte(origin)
                .putByte(block.level().ordinal())
                .putInt(block.entries())
                .putLong(seq)
                .putInt(block.length())
                .putRange(block.slab(), block.offset(), block.length());
    }

    /** Writes the body of a frame that has only one number, for the {@link Shortcut}. */
    static Frame writeNumber(Frame frame, long number, int origin) {
        return frame.putLong(0)
                .putLong(0)
                .putLong(number)
                .putInt(1)
                .putByte(origin)
                .putInt(1)
                .putInt(0);
    }

    /** Applies the body that {@link #writeNumber} wrote, unless earlier numbers are missing. Returns its number. */
    long applyNumber(ByteReader in) {
        in.skip(2 * Long.BYTES);
        long number = in.getCounter();
        in.check(in.getInt() == 1, "a shortcut has one range");
        NumberRange range = NumberRange.readOne(in, ring.size());
        in.check(range.count() == 1 && range.origin() < ring.self() && in.getInt() == 0, "not a shortcut");
        in.atEnd();
        if (number == log.numbers().known() + 1) {
            log.numbers().append(range.origin());
            log.advance(0, 0);
        }
        return number;
    }

    /**
     * Applies the body of a frame.
     *
     * @return false if there is a gap because an earlier frame was lost; the sender then has to resend everything after
     *     the blocks that this member holds
     */
    boolean apply(ByteReader body) {
        return apply(body, log::take);
    }

    /**
     * Applies blocks from another member's backlog, which that member has already delivered. Even {@code BEST_EFFORT}
     * blocks are delivered in the total order here, and not on receipt.
     */
    void applyBacklog(ByteReader body) {
        ByteReader in = body.copy();
        in.skip(2 * Long.BYTES);
        in.check(in.getCounter() <= log.numbers().known() + 1, "blocks that were not requested");
        apply(body, log::append);
    }

    private boolean apply(ByteReader body, BlockConsumer taker) {
        check(body.copy());
        ByteReader in = body.copy();
        long stable = in.getLong();
        long everywhere = in.getLong();
        boolean whole = applyRanges(in) & applyBlocks(in, taker);
        log.advance(stable, everywhere);
        return whole;
    }

    /**
     * Adds blocks that this member has fetched from any other member during a view change. The blocks are delivered
     * only when the view change has decided that they belong to this view.
     */
    void applyFill(ByteReader body) {
        ByteReader checked = body.copy();
        checkBlocks(checked);
        checked.atEnd();
        applyBlocks(body, log::append);
    }

    private void check(ByteReader in) {
        in.getCounter();
        in.getCounter();
        long first = in.getCounter();
        int runs = in.count(NumberRange.LIMIT, 5);
        in.check(runs == 0 || !ring.isSequencer(), "the order was sent to the sequencer");
        in.check(runs == 0 || first > 0, "block numbers start at 1");
        long count = log.numbers().known() - log.delivered();
        for (int i = 0; i < runs; i++) {
            count += NumberRange.readOne(in, ring.size()).count();
        }
        in.check(count <= NUMBERS_LIMIT, "too many numbers");
        checkBlocks(in);
        in.atEnd();
    }

    private void checkBlocks(ByteReader in) {
        int blocks = in.count(BLOCKS_LIMIT, BLOCK_HEADER_BYTES);
        for (int i = 0; i < blocks; i++) {
            int origin = RankVector.rank(in, ring.size());
            in.check(origin != ring.self(), "a block came back to its origin");
            in.check(
                    log.origin(origin).heldBytes() < ORIGIN_LIMIT_BYTES,
                    "more blocks from one origin than any window allows");
            in.check(in.getByte() < LEVELS.length, "unknown delivery level");
            int entries = in.getInt();
            in.check(entries > 0 && entries <= Block.LIMIT_ENTRIES, "entries out of range");
            in.check(in.getLong() > 0, "a sequence number out of range");
            int bytes = in.getInt();
            in.check(bytes >= 0 && bytes <= Block.LIMIT_BYTES, "a block is too large");
            in.skip(bytes);
        }
    }

    private boolean applyRanges(ByteReader in) {
        BlockOrder numbers = log.numbers();
        long number = in.getLong();
        int runs = in.getInt();
        boolean whole = runs == 0 || number <= log.arrived() + 1;
        for (int i = 0; i < runs; i++) {
            int origin = in.getByte();
            int count = in.getInt();
            for (int k = 0; whole && k < count; k++, number++) {
                if (number > numbers.known()) {
                    numbers.append(origin);
                }
            }
            log.arrivedUpTo(whole ? number - 1 : 0);
        }
        return whole;
    }

    private boolean applyBlocks(ByteReader in, BlockConsumer taker) {
        boolean whole = true;
        int blocks = in.getInt();
        for (int i = 0; i < blocks; i++) {
            int origin = in.getByte();
            Delivery level = LEVELS[in.getByte()];
            int entries = in.getInt();
            long seq = in.getLong();
            int bytes = in.getInt();
            int at = in.skip(bytes);
            long next = log.origin(origin).held() + 1;
            if (seq == next) {
                taker.accept(origin, new Block(ring.ordinal(origin), level, entries, in.slab(), at, bytes));
            }
            whole &= seq <= next;
        }
        return whole;
    }
}
