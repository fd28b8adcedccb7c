package org.consort.host;

import org.consort.Statistics;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.wire.ViewCodec;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.MemberCodec;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Channel.Offer;
import org.jspecify.annotations.Nullable;

/**
 * The smallest protocol that the host's tests need: the oldest member that nobody suspects numbers everything. It is
 * not uniform: it delivers at once. When the sequencer changes, the new one first gathers what the others have.
 */
public final class Sequencer implements Protocol {

    private static final int DATA = 1;
    private static final int RECORD = 2;
    private static final int SYNC = 3;
    private static final int SYNCED = 4;
    private static final int ADMIT = 5;
    private static final int LEAVE = 6;

    /** What the log has at an index: a block or a view, as bytes. */
    private record Record(long index, byte[] bytes) {}

    public static final class Factory implements ProtocolFactory {
        @Override
        public String type() {
            return "sequencer";
        }

        @Override
        public void validate(Settings settings, View view) {
            settings.allow(List.of("window", "stops.after"));
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            return new Sequencer(
                    self,
                    context,
                    (int) settings.number("window", 64, 1, 1 << 20),
                    settings.number("stops.after", Long.MAX_VALUE, 0, Long.MAX_VALUE));
        }
    }

    private final MemberId self;
    private final ProtocolContext context;
    private final int window;
    /** Index after which it orders nothing, as if it had a bug. */
    private final long stopsAfter;

    private final Map<Long, Block> pending = new LinkedHashMap<>();
    private final List<Record> log = new ArrayList<>();
    private final SequencerView sequencerView;
    private final Map<Integer, Long> lastOf = new TreeMap<>();
    private final Map<MemberId, Long> synced = new LinkedHashMap<>();
    private final Map<MemberId, Long> askedToSync = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();
    private final Map<MemberId, ArrayDeque<ByteWriter>> unsent = new LinkedHashMap<>();
    private @Nullable View view;
    private long nextNumber = 1;
    private long nextIndex;
    private boolean syncing;
    private boolean stopped;
    private boolean out;

    Sequencer(MemberId self, ProtocolContext context, int window, long stopsAfter) {
        this.self = self;
        this.sequencerView = new SequencerView(self);
        this.context = context;
        this.window = window;
        this.stopsAfter = stopsAfter;
    }

    @Override
    public void start(EpochStart epochStart, long nowNanos) {
        view = epochStart.view();
        nextIndex = epochStart.nextIndex();
        epochStart.pending().forEach(this::submit);
    }

    private View view() {
        return java.util.Objects.requireNonNull(view);
    }

    private boolean over() {
        return stopped || out;
    }

    @Override
    public boolean canSubmit() {
        return pending.size() < window;
    }

    @Override
    public void submit(Block block) {
        block.slab().retain();
        long number = nextNumber++;
        pending.put(number, block);
        hand(number, block);
    }

    private void hand(long number, Block block) {
        ByteWriter data =
                new ByteWriter().putByte(DATA).putLong(view().number()).putLong(number);
        data.putByte(block.level().ordinal()).putInt(block.entries()).putBytes(block.bytes());
        MemberId to = sequencerView.leader(view());
        if (to.equals(self)) {
            later.add(() -> data(self, ByteReader.of(data.toBytes())));
        } else {
            send(to, data);
        }
    }

    private boolean leads() {
        return sequencerView.leader(view()).equals(self);
    }

    private void send(MemberId to, ByteWriter body) {
        unsent.computeIfAbsent(to, id -> new ArrayDeque<>()).add(body);
        push(to);
    }

    private void push(MemberId to) {
        ArrayDeque<ByteWriter> waiting = java.util.Objects.requireNonNull(unsent.get(to));
        while (!waiting.isEmpty()
                && context.send(to, context.newFrame().putCopy(waiting.element().buffer())) != Offer.BUSY) {
            waiting.remove();
        }
    }

    @Override
    public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        ByteReader in = new ByteReader(slab, offset, length);
        if (!view().contains(from) || out) {
            return;
        }
        switch (slab.bytes().get(offset)) {
            case DATA -> data(from, in);
            case RECORD -> record(in);
            case SYNC -> sync(from, in);
            case SYNCED -> synced(from, in);
            case ADMIT -> {
                in.getByte();
                sequencerView.joining(MemberCodec.read(in));
            }
            case LEAVE -> sequencerView.leaving(from);
            default -> throw new MalformedException("kind " + slab.bytes().get(offset));
        }
        change();
    }

    private void data(MemberId from, ByteReader in) {
        in.getByte();
        long viewNumber = in.getLong();
        long number = in.getLong();
        int ordinal = view().members().get(view().rankOf(from)).ordinal();
        if (over()
                || syncing
                || nextIndex > stopsAfter
                || !leads()
                || viewNumber != view().number()
                || number <= lastOf.getOrDefault(ordinal, 0L)) {
            return;
        }
        lastOf.put(ordinal, number);
        int level = in.getByte();
        int entries = in.getInt();
        ByteWriter record = new ByteWriter()
                .putByte(RECORD)
                .putByte(DATA)
                .putLong(nextIndex)
                .putInt(ordinal)
                .putLong(number);
        record.putByte(level).putInt(entries).putBytes(in.getBytes(Block.LIMIT_BYTES));
        publish(record.toBytes(), view());
    }

    private void publish(byte[] record, View to) {
        ByteWriter body = new ByteWriter();
        for (byte b : record) {
            body.putByte(b);
        }
        to.members().stream().filter(m -> !m.id().equals(self)).forEach(m -> send(m.id(), body));
        record(ByteReader.of(record));
    }

    private void record(ByteReader in) {
        in.getByte();
        int kind = in.getByte();
        long index = in.getLong();
        if (over() || index != nextIndex) {
            return;
        }
        if (kind == DATA) {
            block(in, index);
        } else {
            view(in, index);
        }
    }

    private void block(ByteReader in, long index) {
        int origin = in.getInt();
        long number = in.getLong();
        Delivery level = Delivery.values()[in.getByte()];
        int entries = in.getInt();
        byte[] bytes = in.getBytes(Block.LIMIT_BYTES);
        ByteWriter record = new ByteWriter()
                .putByte(RECORD)
                .putByte(DATA)
                .putLong(index)
                .putInt(origin)
                .putLong(number);
        record.putByte(level.ordinal()).putInt(entries).putBytes(bytes);
        log.add(new Record(index, record.toBytes()));
        boolean atomic = level == Delivery.ATOMIC;
        nextIndex = index + (atomic ? entries : 0);
        Slab slab = Slab.of(ByteBuffer.wrap(bytes));
        if (origin == ordinal()) {
            Block mine = pending.remove(number);
            if (mine != null) {
                mine.slab().release();
            }
        }
        lastOf.merge(origin, number, Math::max);
        context.deliver(new Block(origin, level, entries, slab, 0, bytes.length), atomic ? index : index - 1);
    }

    private int ordinal() {
        int rank = view().rankOf(self);
        return rank < 0 ? -1 : view().members().get(rank).ordinal();
    }

    private void view(ByteReader in, long index) {
        View next = ViewCodec.readView(in);
        ByteWriter record = new ByteWriter().putByte(RECORD).putByte(SYNC).putLong(index);
        ViewCodec.write(record, next);
        log.add(new Record(index, record.toBytes()));
        if (!next.contains(self)) {
            out = true;
            context.excluded("a view without this member");
            return;
        }
        view = next;
        nextIndex = index + 1;
        syncing = false;
        sequencerView.installed(next);
        context.install(next);
        pending.forEach((number, block) -> later.add(() -> hand(number, block)));
    }

    /** Changes the view if this member leads and there is a reason. */
    private void change() {
        answerSync();
        if (over() || !leads() || syncing || !sequencerView.differsFrom(view())) {
            return;
        }
        if (!sequencerView.hasQuorum(view())) {
            context.stalled("too few of the view can be reached");
            return;
        }
        context.stalled("");
        syncing = true;
        synced.clear();
        ByteWriter ask = new ByteWriter().putByte(SYNC).putLong(nextIndex);
        sequencerView.others(view()).forEach(id -> send(id, ask));
        finish();
    }

    private void sync(MemberId from, ByteReader in) {
        in.getByte();
        askedToSync.put(from, in.getLong());
    }

    /** A new sequencer may ask before this member suspects the old one. */
    private void answerSync() {
        MemberId from = sequencerView.leader(view());
        Long theirs = askedToSync.remove(from);
        if (theirs == null) {
            return;
        }
        ByteWriter answer = new ByteWriter().putByte(SYNCED).putLong(nextIndex);
        List<Record> more = log.stream().filter(r -> r.index() >= theirs).toList();
        answer.putInt(more.size());
        more.forEach(r -> answer.putBytes(r.bytes()));
        send(from, answer);
    }

    private void synced(MemberId from, ByteReader in) {
        in.getByte();
        synced.put(from, in.getLong());
        int count = in.count(Integer.MAX_VALUE, 4);
        for (int i = 0; i < count; i++) {
            record(ByteReader.of(in.getBytes(1 << 20)));
        }
        finish();
    }

    private void finish() {
        if (!syncing || !synced.keySet().containsAll(sequencerView.others(view()))) {
            return;
        }
        synced.forEach((id, theirs) -> log.stream()
                .filter(r -> r.index() >= theirs)
                .forEach(r -> {
                    ByteWriter body = new ByteWriter();
                    for (byte b : r.bytes()) {
                        body.putByte(b);
                    }
                    send(id, body);
                }));
        sequencerView.next(view(), nextIndex).ifPresent(next -> {
            ByteWriter record = new ByteWriter().putByte(RECORD).putByte(SYNC).putLong(nextIndex);
            ViewCodec.write(record, next);
            publish(record.toBytes(), view());
        });
    }

    @Override
    public void linkUp(MemberId peer, long nowNanos) {
        if (peer.equals(sequencerView.leader(view()))) {
            pending.forEach((number, block) -> later.add(() -> hand(number, block)));
        }
    }

    @Override
    public void linkDown(MemberId peer, long nowNanos) {}

    @Override
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        sequencerView.suspected(peer, suspected);
        syncing = false;
        change();
    }

    @Override
    public void crashed(MemberId peer, long nowNanos) {
        sequencerView.dead(peer);
        syncing = false;
        change();
    }

    @Override
    public void admit(Member joiner, long nowNanos) {
        if (leads()) {
            sequencerView.joining(joiner);
            change();
        } else {
            ByteWriter body = new ByteWriter().putByte(ADMIT);
            ViewCodec.write(body, joiner);
            send(sequencerView.leader(view()), body);
        }
    }

    @Override
    public void leave(long nowNanos) {
        if (leads()) {
            sequencerView.leaving(self);
            change();
        } else {
            send(sequencerView.leader(view()), new ByteWriter().putByte(LEAVE));
        }
    }

    @Override
    public void onDeadline(long nowNanos) {}

    @Override
    public long nextDeadlineNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public void flush(long nowNanos) {
        List.copyOf(unsent.keySet()).forEach(this::push);
        for (int i = later.size(); i > 0 && !over(); i--) {
            later.remove().run();
        }
        if (!later.isEmpty() && !over()) {
            flush(nowNanos);
        }
    }

    @Override
    public List<Block> stop() {
        stopped = true;
        List<Block> handedOver = List.copyOf(pending.values());
        pending.clear();
        return handedOver;
    }

    @Override
    public void close() {
        stop().forEach(block -> block.slab().release());
    }

    @Override
    public Statistics statistics() {
        return Statistics.builder().put("pending", pending.size()).build();
    }
}
