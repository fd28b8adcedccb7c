package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.Entry;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of changes that a member without a handler has to keep, by writing checkpoints of the handlers'
 * states to the log (ADR 23).
 *
 * <p>When a checkpoint of a type is due, the member that submits the type's next change writes the checkpoint, because
 * a submitter always has a handler. The writer captures the state before that change, and submits the state chunk by
 * chunk. If the writer fails or leaves, a later submitter tries again. Runs on the group's thread.
 */
final class Checkpoints {

    /**
     * The token of this class's timer. It cannot collide with the timer of a change, whose token is its log index,
     * because no change has the index 0.
     */
    static final long ALARM = 0;

    static final long CAPTURE_SECONDS = 10;

    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int REASON_CHARS = 200;
    private static final String NO_ROOM = "the memory budget has no room for the state: give all members more memory";

    /** A change counts twice, because the G1 collector needs two of its regions for the largest argument. */
    private static final int CHANGE_FACTOR = 2;

    /**
     * Sizes that must be the same at all members.
     *
     * @param intervalBytes the bytes of changes between two checkpoints; divided among the types
     * @param backlogBytes the bytes of changes that a type may accumulate since its last checkpoint before further
     *     changes are refused
     */
    record Sizes(int intervalBytes, int backlogBytes, int chunkBytes) {
        static final Sizes DEFAULT = new Sizes(4 << 20, 32 << 20, 1 << 20);
    }

    private final StateMachineContext context;
    private final HandlerRegistry handlers;
    private final Sizes sizes;
    private final MemberId self;
    private final Map<String, CheckpointProgress> types = new ConcurrentSkipListMap<>();

    /** The checkpoints that this member is writing, by type. Not replicated. */
    private final Map<String, Upload> uploads = new TreeMap<>();

    /** The types whose handler at this member has returned its state since the last failed attempt. Not replicated. */
    private final Set<String> recovered = ConcurrentHashMap.newKeySet();

    /** The last {@linkplain #probe probe} of each type. Not replicated. */
    private final Map<String, Probe> probes = new TreeMap<>();

    private record Probe(long startNanos, CompletableFuture<?> end) {}

    private boolean hasAlarm;

    /** The memory of all checkpoints, and of the changes since them. */
    private volatile long heapBytes;

    Checkpoints(StateMachineContext context, HandlerRegistry handlers, Sizes sizes) {
        this.context = context;
        this.handlers = handlers;
        this.sizes = sizes;
        this.self = context.group().self();
    }

    /**
     * Decides whether a change may proceed, and begins a checkpoint before the change if one is due. Returns the
     * response for the submitter if the change is refused, otherwise empty.
     */
    Optional<ByteBuffer> admit(String type, Entry entry, List<Member> members) {
        if (types.size() >= Limits.TYPES && !types.containsKey(type)) {
            return Optional.of(Responses.notExecuted(Outcome.Reason.REFUSED, HandlerRegistry.whyNoRoom(type)));
        }
        CheckpointProgress progress = progress(type);
        boolean isFull = progress.isFull(sizes.backlogBytes());
        if (progress.writer().isEmpty()
                && (isFull || progress.isDue(sizes.intervalBytes() / types.size()))
                && members.stream().anyMatch(member -> member.id().equals(entry.sender()))) {
            progress.begin(entry.index(), entry.sender());
            if (entry.sender().equals(self)) {
                new Upload(type, progress).start();
            }
        }
        if (!isFull) {
            return Optional.empty();
        }
        return Optional.of(Responses.notExecuted(Outcome.Reason.BUSY, waitsForCheckpoint(type, progress.failure())));
    }

    private static String waitsForCheckpoint(String type, String failure) {
        return "change type '" + type + "' waits for a checkpoint of its handler's state: try again later"
                + (failure.isEmpty() ? "" : ". The last attempt failed at " + failure);
    }

    void committed(CommittedChange change) {
        progress(change.execution().type()).committed(change.sizeBytes());
        long before = heapBytes;
        heapBytes = before + (long) CHANGE_FACTOR * change.sizeBytes();
        context.memory().reportState(heapBytes);
    }

    private void measure() {
        heapBytes = types.values().stream()
                .mapToLong(progress -> progress.checkpointHeapBytes() + CHANGE_FACTOR * progress.sinceCheckpointBytes())
                .sum();
        context.memory().reportState(heapBytes);
    }

    /**
     * Returns why this member does not submit a change, if the memory budget is full. It always submits a change that
     * leads to a checkpoint, which then removes as much as the change adds. May be called on any thread.
     */
    Optional<Refusal> refusal(String type, int argumentBytes) {
        if (heapBytes + (long) CHANGE_FACTOR * argumentBytes <= limitBytes()) {
            return Optional.empty();
        }
        Optional<CheckpointProgress> progress = Optional.ofNullable(types.get(type));
        String failure = progress.map(CheckpointProgress::failure).orElse("");
        if (!failure.isEmpty() && !recovered.contains(type)) {
            context.execute(() -> probe(type));
            return Optional.of(
                    failure.endsWith(NO_ROOM)
                            ? new Refusal(
                                    Outcome.Reason.TOO_LARGE,
                                    "change type '" + type + "' can't write a checkpoint, because " + NO_ROOM)
                            : new Refusal(Outcome.Reason.BUSY, waitsForCheckpoint(type, failure)));
        }
        long replacedBytes = progress.map(CheckpointProgress::sinceAttemptBytes).orElse(0L);
        return argumentBytes <= Math.max(replacedBytes, sizes.intervalBytes() / Math.max(1, types.size()))
                ? Optional.empty()
                : Optional.of(new Refusal(
                        Outcome.Reason.TOO_LARGE,
                        "the memory budget has no room for a change of " + argumentBytes
                                + " bytes: use smaller changes or fewer types, or give all members more memory"));
    }

    record Refusal(Outcome.Reason reason, String detail) {}

    /**
     * Finds out whether this member's handler could write a checkpoint now. Only a change in the log begins an attempt,
     * so without this a type whose changes are refused would never recover.
     */
    private void probe(String type) {
        Probe last = probes.get(type);
        if (last != null && (!last.end().isDone() || context.nanoTime() - last.startNanos() < PROBE_NANOS)) {
            return;
        }
        Optional<RegisteredHandler> handler = handlers.attached(type);
        CompletableFuture<?> end = capture(type)
                .handle((state, failure) -> Optional.ofNullable(failure))
                .thenAccept(failure -> context.execute(() -> failure.ifPresentOrElse(
                        cause -> handler.ifPresent(failed -> handlers.checkpointFailed(failed, whyNoState(cause))),
                        () -> recovered.add(type))));
        probes.put(type, new Probe(context.nanoTime(), end));
    }

    private CompletableFuture<byte[]> capture(String type) {
        return handlers.capture(type, Math.min(Limits.STATE_BYTES, roomBytes(type)));
    }

    private static String whyNoState(Throwable failure) {
        if (failure instanceof HandlerRegistry.StateTooLargeException large) {
            return large.bytes > Limits.STATE_BYTES
                    ? "the state has " + large.bytes + " bytes; the limit is " + Limits.STATE_BYTES
                    : NO_ROOM;
        }
        return "the handler can't return its state: " + failure;
    }

    private long limitBytes() {
        MemoryBudget budget = context.memory();
        return Math.max(budget.stateLimitBytes(), MemoryShare.reserveBytes(budget.groupBytes()));
    }

    /**
     * Returns how large a type's next checkpoint may be within the memory budget. Only its writer asks, and the log
     * tells the other members if it gives up. Changes do not count here, because checkpoints are what removes them.
     */
    private long roomBytes(String type) {
        long others = 0;
        for (Map.Entry<String, CheckpointProgress> each : types.entrySet()) {
            Upload upload = uploads.get(each.getKey());
            long sending =
                    upload == null || upload.state == null ? 0 : CheckpointProgress.heapBytes(upload.state.length);
            others += each.getKey().equals(type)
                    ? 0
                    : Math.max(sending, each.getValue().checkpointHeapBytes());
        }
        return Math.max(progress(type).checkpointHeapBytes(), limitBytes() - others) / CheckpointProgress.heapBytes(1);
    }

    /**
     * Applies a checkpoint entry, which contains either a chunk of the state or the reason why the writer abandoned the
     * checkpoint.
     */
    void apply(Entry entry, ByteReader in) {
        String type = in.getText(ChangeProposal.NAME_BYTES);
        long attempt = in.getLong();
        CheckpointProgress progress = types.get(type);
        if (progress == null || progress.attempt() != attempt || !isWriter(entry.sender(), progress)) {
            return;
        }
        if (in.getFlag()) {
            addChunk(type, progress, in);
        } else {
            fail(type, entry.sender(), in.getText(4 * REASON_CHARS));
        }
    }

    private void addChunk(String type, CheckpointProgress progress, ByteReader in) {
        int offset = progress.receivedBytes();
        in.check(in.getInt() == offset, "a chunk is out of order");
        int totalBytes = in.getInt(offset, Limits.STATE_BYTES);
        in.check(in.hasRemaining() || totalBytes == 0, "a chunk is empty");
        progress.add(in.getRest(totalBytes - offset));
        if (progress.receivedBytes() == totalBytes) {
            uploads.remove(type);
            byte[] state = progress.complete();
            handlers.checkpoint(type, state, progress.sinceCheckpointBytes());
        } else {
            Optional.ofNullable(uploads.get(type)).ifPresent(Upload::send);
        }
        measure();
    }

    void viewChanged(View view) {
        types.forEach((type, progress) -> progress.writer()
                .filter(writer -> !view.contains(writer))
                .ifPresent(writer -> fail(type, writer, "it left the group")));
    }

    private void fail(String type, MemberId writer, String why) {
        uploads.remove(type);
        recovered.remove(type);
        progress(type).end("member " + writer.name() + ": " + why);
        measure();
    }

    void alarm() {
        hasAlarm = false;
        List.copyOf(uploads.values()).forEach(Upload::check);
        setAlarm();
    }

    private void setAlarm() {
        if (!hasAlarm && !uploads.isEmpty()) {
            hasAlarm = true;
            context.callAfter(RETRY_NANOS, ALARM);
        }
    }

    Map<String, CheckpointProgress> save() {
        Map<String, CheckpointProgress> saved = new TreeMap<>(types);
        saved.replaceAll((type, progress) -> progress.copy());
        return saved;
    }

    void adopt(Map<String, CheckpointProgress> saved) {
        uploads.clear();
        recovered.clear();
        types.clear();
        types.putAll(saved);
        measure();
        types.forEach((type, progress) -> {
            if (isWriter(self, progress)) {
                new Upload(type, progress).giveUp("the model's bundle was updated");
            }
        });
    }

    private CheckpointProgress progress(String type) {
        return types.computeIfAbsent(type, absent -> new CheckpointProgress());
    }

    private static boolean isWriter(MemberId member, CheckpointProgress progress) {
        return progress.writer().equals(Optional.of(member));
    }

    /** One attempt by this member to write a checkpoint to the log. It has one chunk in flight at a time. */
    private final class Upload {
        private final String type;
        private final CheckpointProgress progress;
        private final long startNanos = context.nanoTime();
        private byte @Nullable [] state;
        private int chunkBytes = sizes.chunkBytes();
        private boolean isRefused;

        /** The handler that was asked for its state. Another handler may have replaced it since. */
        private Optional<RegisteredHandler> handler = Optional.empty();

        Upload(String type, CheckpointProgress progress) {
            this.type = type;
            this.progress = progress;
        }

        void start() {
            uploads.put(type, this);
            handler = handlers.attached(type);
            setAlarm();
            // If an earlier step of the handler has failed, this member is ejected before the capture completes. The
            // host then refuses the chunks.
            capture(type)
                    .whenComplete((bytes, failure) -> unlessEnded(() -> {
                        if (failure != null) {
                            handlerFailed(whyNoState(failure));
                        } else if (bytes.length > roomBytes(type)) {
                            // Checkpoints of other types have taken the room meanwhile.
                            handlerFailed(NO_ROOM);
                        } else {
                            state = bytes;
                            send();
                        }
                    }));
        }

        void send() {
            byte[] bytes = state;
            if (bytes == null) {
                return;
            }
            isRefused = false;
            int offset = progress.receivedBytes();
            int length = Math.min(chunkBytes, bytes.length - offset);
            ByteWriter out = entry(true).putInt(offset).putInt(bytes.length);
            out.putRaw(ByteBuffer.wrap(bytes, offset, length));
            context.submit(out.buffer(), Delivery.ATOMIC).thenAccept(outcome -> {
                if (outcome instanceof Outcome.NotExecuted<?> refusal) {
                    unlessEnded(() -> refused(refusal.reason(), length));
                }
            });
        }

        private void refused(Outcome.Reason reason, int length) {
            isRefused = true;
            if (reason == Outcome.Reason.TOO_LARGE) {
                // Halve the chunk size, because this node's message.limit.bytes may be as low as 1 KiB.
                chunkBytes = (length + 1) / 2;
            }
        }

        void check() {
            if (isRefused) {
                send();
            } else if (state == null && context.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(CAPTURE_SECONDS)) {
                handlerFailed("the handler has been busy for " + CAPTURE_SECONDS + " seconds");
            }
        }

        private void handlerFailed(String why) {
            handler.ifPresent(failed -> handlers.checkpointFailed(failed, why));
            giveUp(why);
        }

        void giveUp(String why) {
            uploads.remove(type);
            String reason = why.substring(0, Math.min(why.length(), REASON_CHARS));
            context.submitUntilOrdered(entry(false).putText(reason).buffer());
        }

        private ByteWriter entry(boolean isChunk) {
            ByteWriter out = new ByteWriter().putByte(ControlStateMachine.CHECKPOINT);
            return out.putText(type).putLong(progress.attempt()).putFlag(isChunk);
        }

        private void unlessEnded(Runnable task) {
            context.execute(() -> {
                if (uploads.get(type) == this) {
                    task.run();
                }
            });
        }
    }
}
