package org.consort.testkit.protocol;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.EngineContext;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel.Offer;
import org.consort.testkit.sim.SentFrame;
import org.consort.testkit.sim.SlabLedger;
import org.consort.testkit.sim.VirtualClock;

/**
 * Runs a single protocol instance whose peers in the view never respond. The first 8 bytes of each block hold the
 * block's number.
 */
final class LoneMachine implements VotingContext, BypassContext, EngineContext {

    private static final long MILLI = 1_000_000;
    private static final int WAIT_MILLIS = 20_000;

    private final SlabLedger slabs = new SlabLedger();
    private final Frame frame = new Frame();
    private final List<Long> numbers = new ArrayList<>();
    private final List<Long> indexes = new ArrayList<>();
    private final Protocol machine;
    private final View view;
    private long now = MILLI;
    private long next = 1;
    private final int last;
    private final VirtualClock clock = new VirtualClock(Long.MAX_VALUE);

    LoneMachine(ProtocolFactory factory, int members) {
        this(factory, members, List.of());
    }

    LoneMachine(ProtocolFactory factory, int members, List<Delivery> pending) {
        this(factory, members, pending, Integer.MAX_VALUE);
    }

    /** Creates and starts the protocol instance. Its epoch ends after {@code last} deliveries. */
    LoneMachine(ProtocolFactory factory, int members, List<Delivery> pending, int last) {
        this.last = last;
        view = view(members);
        machine = factory.create(new Settings("protocol", Map.of()), peer(0), this);
        if (!factory.isDeterministic()) {
            clock.followRealTime();
            prepare();
        }
        List<Block> blocks = new ArrayList<>();
        pending.forEach(level -> blocks.add(block(30, level)));
        machine.start(new EpochStart(1, view, 2, blocks), now);
        blocks.forEach(block -> block.slab().release());
        machine.flush(now);
    }

    private void prepare() {
        try {
            for (int i = 0; machine instanceof EngineProtocol engine && !engine.prepare(); i++) {
                assertTrue(i < WAIT_MILLIS, "the protocol is not prepared in time");
                now += MILLI;
                clock.runUntil(now);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static View view(int members) {
        List<Member> list = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            MemberId id = new MemberId(String.valueOf((char) ('a' + i)), 1);
            list.add(new Member(i, id, Map.of(), Map.of()));
        }
        return new View(5, 1, 1, View.Policy.MAJORITY, List.of(), members, list);
    }

    static long number(Block block) {
        return block.bytes().getLong(0);
    }

    Protocol machine() {
        return machine;
    }

    MemberId peer(int rank) {
        return view.members().get(rank).id();
    }

    void submit(int bytes, Delivery level) {
        Block block = block(bytes, level);
        machine.submit(block);
        block.slab().release();
        machine.flush(now);
    }

    void run(long millis) {
        for (long end = now + millis * MILLI; now < end; now += MILLI) {
            clock.runUntil(now);
            if (machine.nextDeadlineNanos() <= now) {
                machine.onDeadline(now);
            }
            machine.flush(now);
        }
    }

    void runUntilDelivered(int count) {
        for (int i = 0; i < WAIT_MILLIS && numbers.size() < count; i++) {
            run(1);
        }
    }

    List<Long> deliveredNumbers() {
        return numbers;
    }

    List<Long> deliveredIndexes() {
        return indexes;
    }

    long held() {
        return slabs.held();
    }

    void close() {
        machine.close();
    }

    private Block block(int bytes, Delivery level) {
        Slab slab = slabs.make(Math.max(bytes, Long.BYTES) + 3);
        slab.bytes().putLong(3, next++);
        return new Block(0, level, 1, slab, 3, Math.max(bytes, Long.BYTES));
    }

    @Override
    public Offer send(MemberId to, Frame sent) {
        SentFrame.bytes(sent);
        return Offer.ACCEPTED;
    }

    @Override
    public Frame newFrame() {
        return frame.clear().putByte(0).putInt(1);
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        numbers.add(number(block));
        indexes.add(firstIndex);
    }

    @Override
    public boolean isOver() {
        return numbers.size() >= last;
    }

    @Override
    public void install(View installed) {}

    @Override
    public void excluded(String why) {}

    @Override
    public void stalled(String why) {}

    @Override
    public void collected(Tally tally) {}

    @Override
    public void readable(long token, long index) {}

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        return true;
    }

    @Override
    public void includes(MemberId member) {}

    @Override
    public void bypassed(List<MemberId> members) {}

    @Override
    public void complain(MemberId peer, String why) {}

    /** Does nothing, because this harness flushes the protocol every millisecond anyway. */
    @Override
    public void wakeUp() {}

    @Override
    public Path createTempDirectory() throws IOException {
        return Files.createTempDirectory("consort-protocol");
    }
}
