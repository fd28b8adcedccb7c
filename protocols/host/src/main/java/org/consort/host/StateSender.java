package org.consort.host;

import java.io.IOException;
import org.consort.Member;
import org.consort.View;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.peers.FrameSender;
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

    /** A joiner may be so far behind when it is admitted. The group waits for about so long then. */
    private static final long DELAY_LIMIT_NANOS = 100_000_000L;

    final Member joiner;
    final long transfer;
    final ChunkSender stream;
    long heardNanos;
    boolean admitted;
    /** Whether this node will remember after a crash that the joiner may have the group's state. */
    boolean isRecorded;

    private final LocalMember local;
    private long markOffset;
    private long markNanos;
    private long delayNanos = Long.MAX_VALUE;

    StateSender(LocalMember local, Member joiner, long transfer, long behindBytes, long nowNanos) {
        this.local = local;
        this.joiner = joiner;
        this.transfer = transfer;
        this.heardNanos = nowNanos;
        HostSettings.Bounds bounds = local.host.settings().bounds();
        LogTail tail = new LogTail(
                local::execute,
                new LogTail.Overflow(
                        local.host.executors().records(),
                        () -> new Spool(local.host.environment().dataDirectory(), 0)),
                new LogTail.Limits(
                        bounds.transferTailBytes(), Math.min(TAIL_MEMORY_BYTES, bounds.transferTailBytes())));
        this.stream = new ChunkSender(
                local.host.executors().transfer(),
                local::execute,
                this::chunk,
                new ChunkSender.Limits(bounds.transferWindowBytes(), behindBytes),
                tail);
    }

    private boolean chunk(long offset, long end, int followed, byte[] bytes) {
        FrameSender.Chunk chunk = new FrameSender.Chunk(transfer, offset, end, followed, bytes);
        boolean sent = local.sender.chunk(joiner.id(), chunk, local.now());
        local.host.counters().add(Count.TRANSFER_SENT_BYTES, sent ? bytes.length : 0);
        return sent;
    }

    /** Takes a snapshot of the current state, and has it written. */
    void begin() {
        GroupSnapshot snapshot = local.membership.snapshot();
        Spool spool = new Spool(local.host.environment().dataDirectory());
        local.host.executors().transfer().execute(() -> write(snapshot, spool));
    }

    private void write(GroupSnapshot snapshot, Spool spool) {
        try {
            snapshot.writeTo(spool);
            local.execute(() -> {
                local.sponsor.wroteState("");
                stream.spooled(spool);
                tick();
            });
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn("CONSORT-H501 group={} joiner={} snapshot can't be written", local.name(), joiner.id(), e);
            ChunkSender.discard(spool);
            String why = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            local.execute(() -> {
                local.sponsor.wroteState(why);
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
     * Whether the joiner follows the log closely: it confirmed what there was a moment ago. Its own opinion does not count, since it knows
     * only what has arrived over a link that may be slow.
     */
    boolean hasCaughtUp(long nowNanos) {
        boolean hasAll = stream.isSpooled() && stream.confirmed() == stream.end();
        return hasAll || delayNanos <= DELAY_LIMIT_NANOS && nowNanos - markNanos <= DELAY_LIMIT_NANOS;
    }

    void block(Block block) {
        if (!admitted && block.level() == org.consort.Delivery.ATOMIC) {
            stream.append(block);
        }
    }

    /** The view that has the joiner in it is the last it gets from its sponsor. */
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
            local.sender.send(joiner.id(), FrameKind.BEGIN, body, local.now());
        }
        stream.pump();
        stream.remind();
    }
}
