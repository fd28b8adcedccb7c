package org.consort.host.admission.join;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.View;
import org.consort.host.admission.transfer.ChunkSender;
import org.consort.host.admission.transfer.Credit;
import org.consort.host.admission.transfer.JoinThrottle;
import org.consort.host.admission.transfer.LogTail;
import org.consort.host.admission.transfer.OutgoingSnapshot;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.Chunk;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.consort.spi.MemoryShare;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;

/**
 * The sponsor's end of a state transfer to one joiner. It writes a snapshot to the joiner's stream, appends the entries
 * that are delivered afterwards, and judges when the joiner has caught up. Runs on the group's thread, except for
 * writing the snapshot.
 */
final class StateSender {

    private static final Logger LOG = PlainTextLogger.of(StateSender.class);

    private static final long TAIL_MEMORY_BYTES = 1L << 26;
    private static final long BEHIND_BYTES = 1L << 26;

    /** How far the thread that writes the snapshot may run ahead of what the window allows to be sent. */
    private static final long WRITE_AHEAD_BYTES = 1L << 22;

    /**
     * The longest time that the thread that writes the snapshot waits for the joiner before it spills the rest to a
     * file.
     */
    private static final long WRITER_WAIT_NANOS = 1_000_000_000L;

    /**
     * How far a joiner may lag behind when it is admitted, unless its round-trip time requires more. The admission
     * stalls the group for about this long.
     */
    private static final long DELAY_LIMIT_NANOS = 100_000_000L;

    final Member joiner;
    final long transfer;
    final ChunkSender stream;
    long heardNanos;

    /** True once the last record has been appended to the stream. */
    boolean isComplete;

    /**
     * True if the transfer replaces the receiver's durable log. The receiver then enters the view through its protocol.
     */
    boolean isCatchUp;
    /**
     * True once the joiner has been passed to the last-view file, so that this node remembers after a crash that the
     * joiner may have the group's state.
     */
    boolean isRecorded;

    private final MemberContext context;
    private final GroupState state;
    private final PeerLinks peers;
    private final Consumer<String> wroteState;
    private final JoinThrottle throttle;
    private final long windowBytes;

    /**
     * The log position after which an incremental transfer begins, or {@code NONE} if the stream begins with a
     * snapshot.
     */
    private LogPosition after = LogPosition.NONE;

    private boolean announced;
    private long markOffset;
    private long markNanos;
    private long delayNanos = Long.MAX_VALUE;

    /**
     * @param wroteState receives the reason why the snapshot could not be written; an empty string if the snapshot was
     *     written
     * @param restarts how many earlier transfers to this joiner have failed
     */
    StateSender(
            MemberContext context,
            GroupState state,
            PeerLinks peers,
            Consumer<String> wroteState,
            Member joiner,
            long transfer,
            int restarts,
            long nowNanos) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.wroteState = wroteState;
        this.joiner = joiner;
        this.transfer = transfer;
        this.heardNanos = nowNanos;
        HostSettings.Bounds bounds = context.settings().bounds();
        this.throttle = new JoinThrottle(bounds.throttleMinBytes(), nowNanos);
        this.windowBytes = bounds.transferWindow().bytes(context.memory());
        long tailBytes = Math.min(
                TAIL_MEMORY_BYTES, MemoryShare.TRANSFER.of(context.memory().bytes()));
        LogTail tail = new LogTail(
                context::execute,
                new LogTail.Overflow(
                        context.executors().records(),
                        () -> new Spool(context.environment().dataDirectory(), 0)),
                new LogTail.Limits(bounds.transferTailBytes(), Math.min(tailBytes, bounds.transferTailBytes())));
        this.stream = new ChunkSender(context::execute, context::now, this::chunk, limits(restarts), tail);
    }

    private ChunkSender.Limits limits(int restarts) {
        // A joiner lags least right after a snapshot. So the transfer is retried a few times with a new snapshot before
        // the allowed lag is doubled.
        long behindBytes = BEHIND_BYTES << restarts / 4;
        // After a restart, the writer does not wait for the joiner, because a model may have aborted the last snapshot
        // for being open too long.
        long waitNanos = restarts == 0 && context.environment().mayBlock() ? WRITER_WAIT_NANOS : 0;
        return new ChunkSender.Limits(
                windowBytes, behindBytes, new OutgoingSnapshot.Limits(windowBytes + WRITE_AHEAD_BYTES, waitNanos));
    }

    private boolean chunk(Chunk chunk) {
        if (!announced) {
            announce();
        }
        int length = chunk.bytes().remaining();
        boolean sent = peers.sendChunk(joiner.id(), transfer, chunk, context.now());
        context.counters().add(Count.TRANSFER_SENT_BYTES, sent ? length : 0);
        return sent;
    }

    private void announce() {
        announced = true;
        ByteWriter body =
                new ByteWriter().putLong(transfer).putLong(windowBytes).putFlag(after.exists());
        peers.send(joiner.id(), FrameKind.BEGIN, body, context.now());
    }

    /** Takes a snapshot of the current state, and writes it in the background. */
    void begin() {
        GroupSnapshot snapshot = state.snapshot();
        // The writer may block while it waits for the joiner, so it gets its own thread. The executor shuts down after
        // this task.
        try (TaskExecutor writer = context.environment().executor(context.name(), "transfer")) {
            writer.execute(() -> write(snapshot, stream.snapshot()));
        }
    }

    /**
     * Begins an incremental transfer, which has no snapshot and starts with the records that follow the joiner's own
     * state.
     */
    void beginAfter(LogPosition position, List<ByteBuffer> missed) {
        after = position;
        stream.beginWith(missed);
    }

    /** Returns true if a joiner at the given log position can use this stream. */
    boolean canServe(LogPosition position) {
        return !after.exists() || after.equals(position);
    }

    private void write(GroupSnapshot snapshot, OutgoingSnapshot out) {
        try {
            snapshot.writeTo(out);
            context.execute(() -> {
                wroteState.accept("");
                stream.snapshotWritten();
            });
        } catch (IOException | RuntimeException | Error e) {
            if (out.isDiscarded()) {
                LOG.debug("group={} joiner={} the transfer ended before its snapshot", context.name(), joiner.id(), e);
                return;
            }
            LOG.warn("CONSORT-H501 group={} joiner={} snapshot can't be written", context.name(), joiner.id(), e);
            String why = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            context.execute(() -> {
                wroteState.accept(why);
                stream.fail();
            });
        }
    }

    /** Handles the joiner's acknowledgement of a part of the stream, and measures how far the joiner lags behind. */
    void credit(Credit credit, long nowNanos) {
        stream.credit(credit);
        if (stream.isWritten() && stream.processed() >= markOffset) {
            delayNanos = markOffset == 0 ? Long.MAX_VALUE : nowNanos - markNanos;
            markOffset = stream.end();
            markNanos = nowNanos;
        }
        stream.pump();
    }

    /** Returns true if the joiner has acknowledged the whole snapshot. */
    boolean hasSentState() {
        return stream.confirmed() >= stream.snapshotBytes();
    }

    /**
     * Returns true if the joiner follows the log closely, which means that it has processed everything that the log
     * contained a moment ago. The joiner can't judge this itself, because it only sees what has arrived over a link
     * that may be slow.
     */
    boolean hasCaughtUp(long nowNanos) {
        boolean hasAll = stream.isWritten() && stream.processed() == stream.end();
        long limitNanos = Math.max(DELAY_LIMIT_NANOS, 2 * stream.roundTripNanos());
        return hasAll || delayNanos <= limitNanos && nowNanos - markNanos <= limitNanos;
    }

    /**
     * Returns how many bytes per second each member may write so that this joiner can catch up. Called once per tick.
     */
    long writeLimit(long nowNanos) {
        return throttle.limit(stream.processed(), stream.logBytes(), hasCaughtUp(nowNanos), nowNanos);
    }

    void block(Block block) {
        if (!isComplete && block.level() == Delivery.ATOMIC) {
            stream.append(block);
            throttle.wrote(block.origin(), context.now());
        }
    }

    void termBegins(long term) {
        if (!isComplete) {
            stream.append(LogTail.TERM, new ByteWriter().putLong(term).toBytes());
        }
    }

    /** Ends the stream with the record from which the receiver's protocol continues. */
    void complete(byte[] snapshotRecord) {
        isComplete = true;
        stream.append(LogTail.CHECKPOINT, snapshotRecord);
    }

    /** Appends a view to the stream. The view that includes the joiner is the last record of the stream. */
    void view(View view, byte[] bytes) {
        if (!isComplete) {
            stream.append(bytes);
            isComplete = view.contains(joiner.id());
        }
    }

    /**
     * Sends pending data, and repeats the announcement of the transfer until the joiner has acknowledged some of it.
     * Called at every tick.
     */
    void tick() {
        if (announced && stream.confirmed() == 0) {
            announce();
        }
        stream.pump();
        stream.sendTailProbe();
    }
}
