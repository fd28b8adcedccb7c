package org.consort.ring;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmarks the processing of a ring frame at the ring's second member. The frame is written and read, and its blocks
 * are numbered and delivered. The blocks are released when the next frame reports that all members have them.
 */
@State(Scope.Thread)
public class RingFrames {

    private static final int BLOCKS = 32;
    private static final int MEMBERS = 3;

    /** The size of each block. */
    @Param({"128", "1024"})
    private int bytes;

    private final Frame out = new Frame();
    private final Delivered sink = new Delivered();
    private final Slab[] received = new Slab[2];
    private ViewLog log;
    private DataFrame frames;
    private Block block;
    private long number;

    /** Sets up the log of the second member in a ring of three. */
    @Setup
    public void enter() {
        List<Member> members = IntStream.range(0, MEMBERS)
                .mapToObj(i -> new Member(i, new MemberId("m" + i, 1), Map.of(), Map.of()))
                .toList();
        View view = new View(7, 1, 1, View.Policy.MAJORITY, List.of(), MEMBERS, members);
        log = new ViewLog(
                RingTopology.of(view, members.get(1).id(), 1),
                1,
                new BacklogLimit(new RingSettings(1, 1 << 20, 0), () -> 0),
                sink);
        frames = new DataFrame(log);
        block = new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(bytes)), 0, bytes);
        for (int i = 0; i < received.length; i++) {
            received[i] = Slab.of(ByteBuffer.allocate(BLOCKS * (bytes + 64) + 64));
        }
    }

    /** Measures the complete processing of a frame: encoding its blocks, decoding them, and delivering them. */
    @Benchmark
    @OperationsPerInvocation(BLOCKS)
    public long blocks() {
        out.clear().putLong(number).putLong(number).putLong(number + 1);
        out.putInt(1).putByte(0).putInt(BLOCKS).putInt(BLOCKS);
        for (int i = 1; i <= BLOCKS; i++) {
            DataFrame.writeBlock(out, 0, number + i, block);
        }
        // Alternate between two slabs, because the log still holds the blocks of the previous frame.
        Slab slab = received[(int) (number / BLOCKS) % received.length];
        out.writeTo(slab.bytes().duplicate());
        frames.apply(new ByteReader(slab, 0, out.length()));
        number += BLOCKS;
        if (sink.last != number) {
            throw new IllegalStateException(sink.last + " blocks were delivered of " + number);
        }
        return log.covered();
    }

    /** A protocol context that only records the index of the last delivered block. */
    private static final class Delivered implements VotingContext {

        private long last;

        @Override
        public void deliver(Block delivered, long firstIndex) {
            last = firstIndex;
        }

        @Override
        public Channel.Offer send(MemberId to, Frame frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Frame newFrame() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void install(View view) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void excluded(String why) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stalled(String why) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void collected(Tally tally) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public void readable(long token, long index) {}

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return true;
        }

        @Override
        public void complain(MemberId peer, String why) {
            throw new UnsupportedOperationException();
        }
    }
}
