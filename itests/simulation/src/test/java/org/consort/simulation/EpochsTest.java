package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.CrossThreadChannel;
import org.consort.host.base.network.CrossThreadHandler;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.kernel.epochs.EpochListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.ring.RingFactory;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.junit.jupiter.api.Test;

/** Ends the epoch of one protocol instance and starts the next epoch with a new instance, as a stack change does. */
class EpochsTest {

    private static final MemberId SELF = new MemberId("a", 1);
    private static final View VIEW =
            new View(1, 1, 1, View.Policy.MAJORITY, List.of(), 1, List.of(new Member(0, SELF, Map.of(), Map.of())));

    /** Records which entries were delivered in which epoch, and ends the epoch at the entry "end". */
    private static final class Log implements EpochListener {
        final List<String> delivered = new ArrayList<>();
        Epochs epochs = new Epochs(SELF, this, new ProtocolGuard((factory, cause) -> {}));
        final List<String> reports = new ArrayList<>();
        long lastIndex = 1;

        @Override
        public Channel.Offer send(MemberId to, NetworkPath path, Frame frame) {
            return Channel.Offer.ACCEPTED;
        }

        @Override
        public void deliver(Block block, long firstIndex, long epoch) {
            assertEquals(lastIndex + 1, firstIndex);
            lastIndex += block.entries();
            String text = java.nio.charset.StandardCharsets.UTF_8
                    .decode(block.bytes())
                    .toString();
            delivered.add(epoch + ":" + firstIndex + ":" + text);
            if (text.equals("end")) {
                epochs.end();
            }
        }

        @Override
        public void installed(View view) {
            reports.add("installed");
        }

        @Override
        public void excluded(String why) {
            reports.add("excluded");
        }

        @Override
        public void stalled(String why) {
            reports.add("stalled");
        }

        @Override
        public void collected(Tally tally) {}

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return true;
        }

        @Override
        public void readable(long token) {
            reports.add("readable");
        }

        @Override
        public long logBudgetBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public long responseTimeoutNanos(MemberId peer) {
            return 1;
        }

        @Override
        public void complain(MemberId peer, String why) {
            reports.add("complain");
        }
    }

    private static final NetworkPath PATH = path("test");

    private static NetworkPath path(String transport) {
        CrossThreadHandler deaf = new CrossThreadHandler(new ChannelHandler() {});
        return new NetworkPath(transport, transport + "-a", new CrossThreadChannel(new NullChannel(), deaf, true));
    }

    private static FrameOrigin frame(int epoch, NetworkPath path) {
        return new FrameOrigin(SELF, epoch, path);
    }

    private final Log log = new Log();
    private final ResolvedStack stack = new ResolvedStack(new RingFactory(), new Settings("ring", Map.of()), PATH);
    private final List<Slab> slabs = new ArrayList<>();

    private void submit(String text) {
        log.epochs.protocol().orElseThrow().submit(block(0, text));
    }

    private Block block(int origin, String text) {
        Slab slab = Slab.copyOf(ByteBuffer.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        slabs.add(slab);
        return new Block(origin, Delivery.ATOMIC, 1, slab, 0, slab.bytes().capacity());
    }

    @Test
    void blocks_left_over_from_the_old_epoch_are_delivered_in_the_new_epoch_in_their_original_order() {
        log.epochs.begin(stack, new EpochStart(1, VIEW, 2, List.of()), 0);
        submit("one");
        submit("end");
        submit("late");
        submit("later");
        log.epochs.flush(0);
        assertEquals(List.of("1:2:one", "1:3:end"), log.delivered);
        assertTrue(log.epochs.isEnding());

        submit("pending");
        log.epochs.advance(stack, VIEW, log.lastIndex, 0);
        assertFalse(log.epochs.isEnding());
        assertEquals(2, log.epochs.number());
        submit("new");
        log.epochs.flush(0);

        assertEquals(List.of("1:2:one", "1:3:end", "2:4:late", "2:5:later", "2:6:pending", "2:7:new"), log.delivered);
    }

    @Test
    void every_pooled_buffer_is_released_after_the_epochs_are_closed() {
        blocks_left_over_from_the_old_epoch_are_delivered_in_the_new_epoch_in_their_original_order();
        log.epochs.closeRetired();
        log.epochs.close();
        for (Slab slab : slabs) {
            assertEquals(1, slab.holders());
        }
    }

    @Test
    void frames_from_a_transport_that_their_epoch_does_not_use_are_dropped() {
        NetworkPath other = path("other");
        log.epochs.begin(stack, new EpochStart(1, VIEW, 2, List.of()), 0);
        Protocol past = log.epochs.protocolOrNull();
        log.epochs.end();
        log.epochs.advance(new ResolvedStack(stack.factory(), stack.settings(), other), VIEW, 1, 0);
        assertNull(log.epochs.protocolFor(frame(2, PATH)));
        assertSame(log.epochs.protocolOrNull(), log.epochs.protocolFor(frame(2, other)));
        assertNull(log.epochs.protocolFor(frame(1, other)));
        assertSame(past, log.epochs.protocolFor(frame(1, PATH)));
    }

    @Test
    void frames_of_a_past_epoch_reach_its_protocol_and_frames_of_a_future_epoch_are_dropped() {
        log.epochs.begin(stack, new EpochStart(1, VIEW, 2, List.of()), 0);
        Protocol past = log.epochs.protocolOrNull();
        log.epochs.end();
        log.epochs.advance(stack, VIEW, 1, 0);
        assertSame(past, log.epochs.protocolFor(frame(1, PATH)));
        assertSame(log.epochs.protocolOrNull(), log.epochs.protocolFor(frame(2, PATH)));
        assertNull(log.epochs.protocolFor(frame(3, PATH)));
        log.epochs.closeRetired();
        assertNull(log.epochs.protocolFor(frame(1, PATH)));
        assertTrue(log.epochs.hasBegun(1));
        assertFalse(log.epochs.hasBegun(3));
    }

    /**
     * The ring and the quorum protocol stop when their epoch ends, but a protocol is not required to notice the end
     * immediately.
     */
    @Test
    void protocol_callbacks_after_its_epoch_ends_are_ignored_and_own_blocks_move_to_the_next_epoch() {
        Observed observed = new Observed();
        log.epochs.begin(new ResolvedStack(observed, stack.settings(), PATH), new EpochStart(1, VIEW, 2, List.of()), 0);
        log.reports.clear();
        log.epochs.end();

        ProtocolContext context = observed.context;
        context.deliver(block(1, "of another member"), 2);
        context.deliver(block(0, "own"), 3);
        context.install(VIEW);
        context.excluded("planted");
        context.stalled("planted");
        context.readable(1, 3);
        context.complain(SELF, "planted");

        assertEquals(List.of(), log.reports);
        log.epochs.advance(stack, VIEW, log.lastIndex, 0);
        log.epochs.flush(0);
        assertEquals(List.of("2:2:own"), log.delivered);
    }

    @Test
    void engine_protocol_is_polled_until_it_is_ready_and_times_out_after_20_seconds() throws IOException {
        log.epochs.begin(stack, new EpochStart(1, VIEW, 2, List.of()), 0);
        Observed engine = new Observed();
        ResolvedStack next = new ResolvedStack(engine, stack.settings(), PATH);

        assertFalse(log.epochs.prepare(next, VIEW, 0));
        assertThrows(IOException.class, () -> log.epochs.prepare(next, VIEW, TimeUnit.SECONDS.toNanos(20)));
        engine.isReady = true;
        assertTrue(log.epochs.prepare(next, VIEW, TimeUnit.SECONDS.toNanos(20)));
    }

    /** Wraps the ring as an {@code EngineProtocol}, and exposes the protocol's context to the test. */
    private static final class Observed implements ProtocolFactory {
        ProtocolContext context;
        boolean isReady;

        @Override
        public String type() {
            return "observed";
        }

        @Override
        public void validate(Settings settings, View view) {}

        @Override
        public boolean isDeterministic() {
            return false;
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext given) {
            context = given;
            Protocol ring = new RingFactory().create(settings, self, given);
            return (Protocol) Proxy.newProxyInstance(
                    Protocol.class.getClassLoader(),
                    new Class<?>[] {EngineProtocol.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("prepare") ? (Object) isReady : method.invoke(ring, arguments));
        }
    }
}
