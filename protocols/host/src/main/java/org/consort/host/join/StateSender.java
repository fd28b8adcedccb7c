package org.consort.host.join;

import java.io.IOException;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.View;
import org.consort.host.context.HostSettings;
import org.consort.host.context.MemberContext;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.peers.FrameSender;
import org.consort.host.state.GroupState;
import org.consort.host.transfer.ChunkSender;
import org.consort.host.transfer.Credit;
import org.consort.host.transfer.LogTail;
import org.consort.host.transfer.Spool;
import org.consort.host.wire.FrameKind;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sending end of a state transfer: one joiner at its sponsor. Group's thread, except for writing the snapshot. */
final class StateSender {

    private static final Logger LOG = LoggerFactory.getLogger(StateSender.class);

    private static final long TAIL_MEMORY_BYTES = 1L << 26;

    /** How far a joiner may lag when it is admitted. The group then waits for about this long. */
    private static final long DELAY_LIMIT_NANOS = 100_000_000L;

    final Member joiner;
    final long transfer;
    final ChunkSender stream;
    long heardNanos;
    boolean admitted;
    /** Whether this node will remember after a crash that the joiner may have the group's state. */
    boolean isRecorded;

    private final MemberContext context;
    private final GroupState state;
    private final FrameSender sender;
    private final Consumer<String> wroteState;
    private long markOffset;
    private long markNanos;
    private long delayNanos = Long.MAX_VALUE;

    /** @param wroteState receives the reason why the snapshot could not be written; empty if it was */
    StateSender(
            MemberContext context,
            GroupState state,
            FrameSender sender,
            Consumer<String> wroteState,
            Member joiner,
            long transfer,
            long behindBytes,
            long nowNanos) {
        this.context = context;
        this.state = state;
        this.sender = sender;
        this.wroteState = wroteState;
        this.joiner = joiner;
        this.transfer = transfer;
        this.heardNanos = nowNanos;
        HostSettings.Bounds bounds = context.settings().bounds();
        LogTail tail = new LogTail(
                context::execute,
                new LogTail.Overflow(
                        context.executors().records(),
                        () -> new Spool(context.environment().dataDirectory(), 0)),
                new LogTail.Limits(
                        bounds.transferTailBytes(), Math.min(TAIL_MEMORY_BYTES, bounds.transferTailBytes())));
        this.stream = new ChunkSender(
                context.executors().transfer(),
                context::execute,
                this::chunk,
                new ChunkSender.Limits(bounds.transferWindowBytes(), behindBytes),
                tail);
    }

    private boolean chunk(long offset, long end, int followed, byte[] bytes) {
        FrameSender.Chunk chunk = new FrameSender.Chunk(transfer, offset, end, followed, bytes);
        boolean sent = sender.chunk(joiner.id(), chunk, context.now());
        context.counters().add(Count.TRANSFER_SENT_BYTES, sent ? bytes.length : 0);
        return sent;
    }

    /** Takes a snapshot of the current state, and writes it in the background. */
    void begin() {
        GroupSnapshot snapshot = state.snapshot();
        Spool spool = new Spool(context.environment().dataDirectory());
        context.executors().transfer().execute(() -> write(snapshot, spool));
    }

    private void write(GroupSnapshot snapshot, Spool spool) {
        try {
            snapshot.writeTo(spool);
            context.execute(() -> {
                wroteState.accept("");
                stream.spooled(spool);
                tick();
            });
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn("CONSORT-H501 group={} joiner={} snapshot can't be written", context.name(), joiner.id(), e);
            ChunkSender.discard(spool);
            String why = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            context.execute(() -> {
                wroteState.accept(why);
                stream.fail();
            });
        }
    }

    /** The joiner confirms a part of the stream. */
    void credit(Credit credit, long nowNanos) {
        stream.credit(credit);
        if (stream.confirmed() >= markOffset) {
            delayNanos = nowNanos - markNanos;
            markOffset = stream.end();
            markNanos = nowNanos;
        }
        stream.pump();
    }

    /** Whether the joiner has received the snapshot. */
    boolean hasSentState() {
        return stream.isSpooled() && stream.confirmed() >= stream.snapshotBytes();
    }

    /**
     * Whether the joiner follows the log closely: it has confirmed what the log contained a moment ago. The joiner
     * can't judge this, since it knows only what has arrived over a link that may be slow.
     */
    boolean hasCaughtUp(long nowNanos) {
        boolean hasAll = stream.isSpooled() && stream.confirmed() == stream.end();
        return hasAll || delayNanos <= DELAY_LIMIT_NANOS && nowNanos - markNanos <= DELAY_LIMIT_NANOS;
    }

    void block(Block block) {
        if (!admitted && block.level() == Delivery.ATOMIC) {
            stream.append(block);
        }
    }

    /** The view that includes the joiner is the last record that it gets from its sponsor. */
    void view(View view, byte[] bytes) {
        if (!admitted) {
            stream.append(bytes);
            admitted = view.contains(joiner.id());
        }
    }

    /** Repeats how long the snapshot is, until the joiner has begun to receive it. */
    void tick() {
        if (stream.isSpooled() && stream.confirmed() == 0) {
            ByteWriter body = new ByteWriter().putLong(transfer).putLong(stream.snapshotBytes());
            sender.send(joiner.id(), FrameKind.BEGIN, body, context.now());
        }
        stream.pump();
        stream.remind();
    }
}
