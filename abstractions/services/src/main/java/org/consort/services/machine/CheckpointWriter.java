package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.CheckpointOutput.SavedState;
import org.consort.spi.model.StateMachineContext;

/**
 * Writes one service's checkpoints at this member. It asks the object to save its state when a checkpoint is due, and
 * writes the chunks to the log. Runs on the group's thread.
 *
 * <p>The longest-serving replica writes the checkpoint, because during a rolling update it runs the oldest release,
 * whose format all other releases can read. The next replica takes over after a failure, or if no chunk arrives in
 * time.
 */
final class CheckpointWriter {

    /** The maximum number of chunks that are in flight to the log at a time. */
    private static final int WINDOW = 8;

    private static final int TAKEOVER_TICKS = 20;
    private static final int MAX_RETRY_TICKS = 60;
    private static final int MAX_DOUBLINGS = 8;

    /** A saved state that is being written. */
    private static final class Upload {
        final long through;
        final SavedState state;
        final int count;

        /**
         * The chunks that have been submitted but are not yet known to have been accepted into the checkpoint in the
         * log.
         */
        final Deque<CheckpointChunk> submitted = new ArrayDeque<>();

        Upload(long through, SavedState state) {
            this.through = through;
            this.state = state;
            this.count = state.pieces().size();
        }
    }

    private final ReplicatedService service;
    private final LocalReplica owner;
    private Optional<Upload> upload = Optional.empty();
    private boolean isSaving;
    private boolean isCompressing;
    private boolean wasTooLarge;

    /** The number of this member's entries that are not in the log yet. */
    private int inFlight;

    private int waitedTicks;
    private int knownFailures;

    CheckpointWriter(ReplicatedService service, LocalReplica owner) {
        this.service = service;
        this.owner = owner;
    }

    /** Returns true if this member has a saved state that still has to be written to the log. */
    boolean hasUpload() {
        dropIfObsolete();
        return upload.isPresent();
    }

    /** Discards the current upload and any requested save, because the object is gone. */
    void reset() {
        upload = Optional.empty();
        isSaving = false;
    }

    /** Takes a saved state, such as the final state of a withdrawn object, to write it to the log. */
    void adopt(long through, SavedState state) {
        upload = Optional.of(new Upload(through, state));
    }

    void tick() {
        waitedTicks++;
    }

    /** Returns how many seconds the object has been saving its state, or 0 if it is not saving. */
    int savingSeconds() {
        return isSaving ? waitedTicks / 2 : 0;
    }

    /** Called when one of this writer's entries has reached the log. */
    void ordered() {
        inFlight = Math.max(0, inFlight - 1);
    }

    /**
     * Takes the next step towards a checkpoint, if one is due.
     *
     * @return true if this member waits for its turn or for its object, and therefore needs calls of {@link #tick}
     */
    boolean advance(AttachedObject object, Role role) {
        if (inFlight > 0 || isSaving || isCompressing) {
            return isSaving;
        } else if (hasUpload()) {
            send(upload.orElseThrow());
            return false;
        } else if (ownIncoming().isPresent()) {
            // An earlier version of the bundle, or an earlier object, began the incomplete checkpoint in the log, so
            // this writer cannot finish it.
            abandonIncoming();
            return false;
        }
        if (object.owesCheckpoint() && service.state().incoming().isEmpty()) {
            save(object);
            return true;
        }
        int failures = service.checkpoints().failures().count();
        boolean isDue = role != Role.SAVING && service.checkpoints().isDue();
        if (!isDue || failures != knownFailures) {
            waitedTicks = 0;
            knownFailures = failures;
        }
        List<MemberId> writers = isDue ? service.checkpoints().writers() : List.of();
        int rank = writers.indexOf(service.self());
        if (rank < 0 || role == Role.READY && !object.hasBegun()) {
            return false;
        }
        int rounds = Math.min(failures / writers.size(), MAX_DOUBLINGS);
        int delayTicks = Math.floorMod(rank - failures, writers.size()) * TAKEOVER_TICKS
                + (rounds == 0 ? 0 : Math.min(1 << rounds, MAX_RETRY_TICKS));
        if (waitedTicks >= delayTicks) {
            save(object);
        }
        return true;
    }

    private void save(AttachedObject object) {
        waitedTicks = 0;
        isSaving = true;
        object.save(service.checkpoints().limitBytes(), wasTooLarge, this::saved);
    }

    private void saved(ObjectExecutor.Saved saved) {
        if (!isSaving) {
            return;
        }
        isSaving = false;
        waitedTicks = 0;
        wasTooLarge = saved.failure()
                .filter(CheckpointOutput.TooLarge.class::isInstance)
                .isPresent();
        saved.state().ifPresent(state -> adopt(saved.through(), state));
        saved.failure().ifPresent(this::failed);
        owner.reconcile();
    }

    /** Reports that this member's object could not save its state. */
    void failed(Throwable cause) {
        if (service.state().hasCheckpoint()) {
            String reason = cause instanceof CheckpointOutput.TooLarge
                    ? String.valueOf(cause.getMessage())
                    : ResultCodec.describe(cause);
            owner.checkpointFailed(reason, cause);
            long sizeBytes = cause instanceof CheckpointOutput.TooLarge large ? large.sizeBytes : 0;
            submit(EntryCodec.checkpointFailed(service.name(), service.generation(), reason, sizeBytes));
        } else {
            owner.failed("save its initial state", cause);
        }
    }

    /**
     * Submits an entry that discards the chunks that this member has written so far. This does not count as a failed
     * checkpoint.
     */
    private void abandonIncoming() {
        submit(EntryCodec.checkpointFailed(service.name(), service.generation(), "", 0));
    }

    private Optional<ServiceState.Incoming> ownIncoming() {
        return service.state().incoming().filter(partial -> partial.writer().equals(service.self()));
    }

    private void dropIfObsolete() {
        upload = upload.filter(own -> own.through > service.state().checkpoint().through()
                && service.state()
                        .incoming()
                        .filter(other -> !other.writer().equals(service.self()))
                        .filter(other -> other.through() >= own.through || owner.isServing())
                        .isEmpty());
    }

    /**
     * Submits the next chunks of an upload. Entries may be reordered and an out-of-order chunk is ignored, so the
     * upload resumes from the first chunk that is missing in the log.
     */
    private void send(Upload own) {
        int received = ownIncoming()
                .filter(partial -> partial.through() == own.through && partial.checksum() == own.state.checksum())
                .map(partial -> partial.chunks().size())
                .orElse(0);
        int next = own.count - own.state.pieces().size();
        own.submitted.removeIf(chunk -> chunk.number() < received);
        if (next - own.submitted.size() > received
                || received == 0 && ownIncoming().isPresent()) {
            // The log has dropped the first chunks, or holds another checkpoint of this member.
            upload = upload.filter(each -> next == own.submitted.size());
            abandonIncoming();
        } else if (!own.submitted.isEmpty()) {
            own.submitted.forEach(chunk -> submit(EntryCodec.chunk(service.name(), service.generation(), chunk)));
        } else {
            compress(own, next);
        }
    }

    private void compress(Upload own, int first) {
        List<byte[]> pieces = new ArrayList<>();
        while (pieces.size() < WINDOW && !own.state.pieces().isEmpty()) {
            pieces.add(own.state.pieces().removeFirst());
        }
        isCompressing = true;
        StateMachineContext context = service.machine().context();
        context.work(() -> {
            List<Chunk> chunks = pieces.stream().map(Chunk::of).toList();
            context.execute(() -> {
                isCompressing = false;
                for (Chunk chunk : chunks) {
                    int number = first + own.submitted.size();
                    own.submitted.add(new CheckpointChunk(own.through, own.state.checksum(), number, own.count, chunk));
                }
                owner.reconcile();
            });
        });
    }

    private void submit(ByteBuffer entry) {
        inFlight++;
        service.machine().context().submitUntilOrdered(entry);
    }
}
