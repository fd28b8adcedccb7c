package org.consort.quorum;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel.Offer;

/**
 * A few instances of the quorum protocol, with a network and a clock that the test controls. The test decides which
 * members can reach each other, and whose timers fire.
 */
final class Cluster {

    /** The length of the host's header, which precedes the protocol's own bytes in each frame. */
    private static final int HEADER = 5;

    private static final long MILLI = 1_000_000;
    private static final int FRAMES_LIMIT = 10_000;

    /** A frame in flight. */
    record Sent(String from, String to, byte[] bytes) {
        int kind() {
            return bytes[0];
        }

        boolean isAppendAfter(long term) {
            ByteBuffer frame = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            return kind() == MessageKind.APPEND && frame.getLong(1 + Long.BYTES) > term;
        }
    }

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final Set<String> cut = new HashSet<>();
    private final Map<String, String> settings;
    private Predicate<Sent> lost = sent -> false;
    private long now = MILLI;

    Cluster(int members, Map<String, String> settings) {
        this.settings = settings;
        List<Member> list = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            list.add(member(i, String.valueOf((char) ('a' + i))));
        }
        View view = new View(5, 1, 1, View.Policy.MAJORITY, List.of(), members, list);
        list.forEach(member -> nodes.put(member.name(), new Node(member)));
        nodes.values().forEach(node -> node.begin(view));
        settle();
    }

    static Member member(int ordinal, String name) {
        return new Member(ordinal, new MemberId(name, 1), Map.of(), Map.of());
    }

    Node at(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no member " + name);
        }
        return node;
    }

    /** Starts a new member from a view that another member has installed. */
    Node join(String name, View view) {
        Node node = new Node(view.member(name).orElseThrow());
        nodes.put(name, node);
        node.begin(view);
        return node;
    }

    /** Cuts the link between two members, in both directions. */
    void cut(String one, String two) {
        cut.add(one + two);
        cut.add(two + one);
    }

    /** Cuts the link in one direction. */
    void cutOneWay(String from, String to) {
        cut.add(from + to);
    }

    void isolate(String name) {
        nodes.keySet().stream().filter(other -> !other.equals(name)).forEach(other -> cut(name, other));
    }

    /** Restores the link in both directions, and sends a link-up event to both ends. */
    void heal(String one, String two) {
        cut.remove(one + two);
        cut.remove(two + one);
        at(one).call(machine -> machine.linkUp(at(two).id, now));
        at(two).call(machine -> machine.linkUp(at(one).id, now));
    }

    void healAll() {
        for (String pair : Set.copyOf(cut)) {
            heal(pair.substring(0, 1), pair.substring(1));
        }
    }

    /** Drops all frames that match the predicate from now on. */
    void lose(Predicate<Sent> which) {
        lost = which;
    }

    void suspect(String by, String whom) {
        at(by).call(machine -> machine.suspect(at(whom).id, true, now));
    }

    void trust(String by, String whom) {
        at(by).call(machine -> machine.suspect(at(whom).id, false, now));
    }

    void crash(String name) {
        Node dead = nodes.remove(name);
        nodes.values().forEach(node -> node.call(machine -> machine.crashed(dead.id, now)));
    }

    /** Delivers all frames in flight, and all frames that are sent in response, without advancing the clock. */
    void settle() {
        for (int frames = 0; !inFlight.isEmpty(); frames++) {
            if (frames > FRAMES_LIMIT) {
                throw new IllegalStateException("members never stop sending to each other");
            }
            deliver(inFlight.removeFirst());
        }
    }

    /** Advances the clock and fires the timers of all members. */
    void run(long millis) {
        run(millis, List.copyOf(nodes.keySet()));
    }

    /** Advances the clock, but fires only the timers of the given members. */
    void run(long millis, List<String> who) {
        for (long end = now + millis * MILLI; now < end; now += MILLI) {
            for (String name : who) {
                Node node = nodes.get(name);
                if (node != null && node.machine.nextDeadlineNanos() <= now) {
                    node.call(machine -> machine.onDeadline(now));
                }
            }
            settle();
        }
    }

    List<String> leaders() {
        return nodes.values().stream()
                .filter(node -> node.says("role").equals("leader"))
                .map(node -> node.id.name())
                .toList();
    }

    private void deliver(Sent sent) {
        Node to = nodes.get(sent.to());
        if (to == null || cut.contains(sent.from() + sent.to()) || lost.test(sent)) {
            return;
        }
        Slab slab = Slab.of(ByteBuffer.wrap(sent.bytes()));
        MemberId from = new MemberId(sent.from(), 1);
        to.call(machine -> machine.onFrame(from, slab, 0, sent.bytes().length, now));
        slab.release();
    }

    /** One member: a protocol instance, and a context that records its output. */
    final class Node implements ProtocolContext {
        final MemberId id;
        final List<Long> delivered = new ArrayList<>();
        final List<View> views = new ArrayList<>();
        final Map<Long, Long> readable = new LinkedHashMap<>();
        final Protocol machine;
        private final int ordinal;
        private final Frame frame = new Frame();
        final List<String> complaints = new ArrayList<>();
        String stalled = "";
        String excluded = "";

        Node(Member member) {
            this.id = member.id();
            this.ordinal = member.ordinal();
            this.machine = new QuorumFactory().create(new Settings("quorum", settings), id, this);
        }

        private void begin(View view) {
            views.add(view);
            call(m -> m.start(new EpochStart(1, view, view.index() + 1, List.of()), now));
        }

        /** Calls the protocol and then flushes it, as the host does at the end of a batch of events. */
        void call(java.util.function.Consumer<Protocol> what) {
            what.accept(machine);
            machine.flush(now);
        }

        /** Submits an atomic block of the given size whose payload starts with the given number. */
        void submit(long number, int bytes) {
            Slab slab = Slab.of(ByteBuffer.allocate(bytes));
            slab.bytes().putLong(0, number);
            call(m -> m.submit(new Block(ordinal, Delivery.ATOMIC, 1, slab, 0, bytes)));
            slab.release();
        }

        /** Submits many blocks without a flush between them. */
        void burst(int count, int bytes) {
            call(m -> {
                for (int i = 0; i < count; i++) {
                    Slab slab = Slab.of(ByteBuffer.allocate(bytes));
                    m.submit(new Block(ordinal, Delivery.ATOMIC, 1, slab, 0, bytes));
                    slab.release();
                }
            });
        }

        void admit(String name) {
            call(m -> m.admit(member(0, name), now));
        }

        void leave() {
            call(m -> m.leave(now));
        }

        boolean read(long token) {
            boolean[] takes = new boolean[1];
            call(m -> takes[0] = m.readIndex(token, now));
            return takes[0];
        }

        String says(String name) {
            return machine.statistics().text("quorum." + name, "");
        }

        /** Returns the term and the position of the last log entry, as "term.position". */
        String lastEntry() {
            return says("last.term") + "." + says("last.position");
        }

        /**
         * Returns the list of voters. In a joint configuration, it is followed by "|" and the list of former voters.
         */
        String voters() {
            String former = says("voters.former");
            return says("voters") + (former.isEmpty() ? "" : "|" + former);
        }

        long number(String name) {
            return Long.parseLong(says(name));
        }

        View view() {
            return views.get(views.size() - 1);
        }

        @Override
        public Offer send(MemberId to, Frame filled) {
            ByteBuffer bytes = ByteBuffer.allocate(filled.length());
            filled.writeTo(bytes);
            inFlight.add(new Sent(id.name(), to.name(), Arrays.copyOfRange(bytes.array(), HEADER, bytes.capacity())));
            return Offer.ACCEPTED;
        }

        @Override
        public Frame newFrame() {
            return frame.clear().putByte(0).putInt(1);
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            delivered.add(block.bytes().getLong(0));
        }

        @Override
        public void install(View view) {
            views.add(view);
        }

        @Override
        public void excluded(String why) {
            excluded = why;
        }

        @Override
        public void stalled(String why) {
            stalled = why;
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return true;
        }

        @Override
        public void complain(MemberId peer, String why) {
            complaints.add(peer.name());
        }

        @Override
        public void readable(long token, long index) {
            readable.put(token, index);
        }
    }
}
