package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.transport.Channel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the hops that an origin waits for its block. All frames move one hop at a time. */
class ShortcutTest {

    private static final int BLOCK_BYTES = 1000;

    private record Sent(int from, int to, ByteBuffer bytes) {}

    private final List<Node> nodes = new ArrayList<>();
    private final List<Sent> underWay = new ArrayList<>();
    private Predicate<Sent> isLost = sent -> false;
    private int strayPayloads;

    private final class Node extends SentFrames {
        final View view;
        final int rank;
        final MemberId id;
        final RingProtocol ring;
        int delivered;

        Node(View view, MemberId id) {
            this.view = view;
            this.rank = view.rankOf(id);
            this.id = id;
            this.ring = new RingProtocol(new RingSettings(RingSettings.ALL, 1 << 20, 0), id, this);
        }

        @Override
        public Channel.Offer send(MemberId to, Frame frame) {
            ByteBuffer bytes = ByteBuffer.allocate(frame.length());
            frame.writeTo(bytes);
            Sent sent = new Sent(rank, view.rankOf(to), bytes.flip());
            strayPayloads += frame.length() > BLOCK_BYTES && isDirect(sent) ? 1 : 0;
            underWay.add(sent);
            return Channel.Offer.ACCEPTED;
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            delivered++;
        }
    }

    private boolean isDirect(Sent sent) {
        return sent.to() != (sent.from() + 1) % nodes.size();
    }

    private void start(int size) {
        View view = QuorumTest.view(View.Policy.MAJORITY, size);
        for (Member member : view.members()) {
            nodes.add(new Node(view, member.id()));
        }
        nodes.forEach(node -> node.ring.start(new EpochStart(1, view, 2, List.of()), 0));
        while (!underWay.isEmpty()) {
            hop();
        }
    }

    private void hop() {
        List<Sent> arriving = List.copyOf(underWay);
        underWay.clear();
        for (Sent sent : arriving.stream().filter(isLost.negate()).toList()) {
            nodes.get(sent.to())
                    .ring
                    .onFrame(
                            nodes.get(sent.from()).id,
                            Slab.copyOf(sent.bytes()),
                            0,
                            sent.bytes().limit(),
                            0);
        }
        nodes.forEach(node -> node.ring.flush(0));
    }

    private void submit(Node node) {
        node.ring.submit(new Block(
                node.view.members().get(node.rank).ordinal(),
                Delivery.ATOMIC,
                1,
                Slab.of(ByteBuffer.allocate(BLOCK_BYTES)),
                0,
                BLOCK_BYTES));
        node.ring.flush(0);
    }

    /** Returns the hops until the origin has delivered a new block, or until the ring is quiet. */
    private int order(int origin) {
        Node node = nodes.get(origin);
        int before = node.delivered;
        submit(node);
        int hops = 0;
        for (; node.delivered == before && !underWay.isEmpty(); hops++) {
            hop();
        }
        return hops;
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 3", "3, 1, 4", "3, 2, 3", "5, 1, 6", "5, 2, 5", "5, 3, 5", "9, 1, 10", "9, 4, 9"})
    void one_caller_waits_for_one_lap_and_at_most_one_more_hop(int size, int origin, int hops) {
        start(size);

        assertEquals(List.of(hops, hops, hops), List.of(order(origin), order(origin), order(origin)));
        assertEquals(3, nodes.get(origin).delivered);
        assertEquals(0, strayPayloads);
    }

    @Test
    void origin_waits_for_two_laps_if_one_member_ignores_the_shortcut() {
        start(5);
        isLost = sent -> sent.to() == 3 && isDirect(sent);

        assertEquals(10, order(1));
        assertEquals(1, nodes.get(1).delivered);
    }

    @Test
    void member_that_has_stopped_ordering_does_not_confirm() {
        start(3);
        Node sequencer = nodes.get(0);
        submit(nodes.get(1));
        hop();
        new ViewChangeSender(RingTopology.of(sequencer.view, sequencer.id, RingSettings.ALL), sequencer)
                .flush(2, new Ballot(1, 0));
        isLost = sent -> sent.bytes().get(0) == MessageKind.REQUEST;

        while (!underWay.isEmpty()) {
            hop();
        }

        assertEquals(0, nodes.get(1).delivered);
    }

    @Test
    void block_is_not_stable_while_a_member_before_the_origin_lacks_it() {
        start(5);
        isLost = sent -> sent.to() == 1;

        order(2);

        assertFalse(nodes.stream().anyMatch(node -> node.delivered > 0));
    }
}
