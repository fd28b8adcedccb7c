package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.transport.Channel;
import org.junit.jupiter.api.Test;

/** Tests a group in which all members leave at the same time. */
class DissolutionTest {

    private static final long STEP_NANOS = 10_000_000L;

    private record Sent(MemberId from, MemberId to, ByteBuffer bytes) {}

    private final Map<MemberId, RingProtocol> machines = new HashMap<>();
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final List<MemberId> out = new ArrayList<>();
    private long nowNanos;

    @Test
    void when_all_members_leave_at_once_each_is_notified_that_it_has_left() {
        for (int size = 2; size <= 4; size++) {
            start(size);
            List.copyOf(machines.values()).forEach(machine -> machine.leave(nowNanos));
            for (int i = 0; i < 100; i++) {
                step();
            }
            assertEquals(size, out.size(), out + " of " + size + " are out");
        }
    }

    private void start(int size) {
        machines.clear();
        out.clear();
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            members.add(new Member(i, new MemberId("m" + i, 1), Map.of(), Map.of()));
        }
        View view = new View(1, 1, 1, View.Policy.MAJORITY, List.of(), size, members);
        for (Member member : members) {
            RingSettings settings = new RingSettings(RingSettings.ALL, 1 << 20, 1 << 26);
            machines.put(member.id(), new RingProtocol(settings, member.id(), new Line(member.id())));
        }
        machines.forEach((id, machine) -> machine.start(new EpochStart(1, view, 2, List.of()), nowNanos));
        machines.forEach((id, machine) -> machines.keySet().stream()
                .filter(peer -> !peer.equals(id))
                .forEach(peer -> machine.linkUp(peer, nowNanos)));
    }

    private void step() {
        nowNanos += STEP_NANOS;
        while (!inFlight.isEmpty()) {
            Sent sent = inFlight.remove();
            Slab slab = Slab.of(sent.bytes());
            machines.get(sent.to()).onFrame(sent.from(), slab, 0, sent.bytes().capacity(), nowNanos);
        }
        machines.values().forEach(machine -> {
            machine.onDeadline(nowNanos);
            machine.flush(nowNanos);
        });
    }

    private final class Line extends SentFrames {
        private final MemberId self;

        Line(MemberId self) {
            this.self = self;
        }

        @Override
        public Channel.Offer send(MemberId to, Frame frame) {
            ByteBuffer bytes = ByteBuffer.allocate(frame.length());
            frame.writeTo(bytes);
            inFlight.add(new Sent(self, to, bytes.flip().order(java.nio.ByteOrder.LITTLE_ENDIAN)));
            return Channel.Offer.ACCEPTED;
        }

        @Override
        public void excluded(String why) {
            out.add(self);
        }
    }
}
