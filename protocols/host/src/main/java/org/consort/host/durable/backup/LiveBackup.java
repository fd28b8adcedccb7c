package org.consort.host.durable.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.ordering.LinearizableReads;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ValueFuture;

/** Takes backups of a running group, one at a time. May be called from any thread. */
public final class LiveBackup {
    private final AtomicBoolean isWriting = new AtomicBoolean();

    /**
     * Selects what a backup contains.
     *
     * @param capture takes the snapshot on the group's thread; returns empty if the state does not have the selected
     *     parts
     * @param omitted see {@link BackupLabel#omitted}
     */
    public record Content(Function<GroupState, Optional<GroupSnapshot>> capture, String omitted) {
        /** Selects the whole state. */
        public static final Content ALL = new Content(state -> Optional.of(state.snapshot()), "");

        /** Selects only the given parts of one model. */
        public static Content of(String model, Set<String> parts) {
            Set<String> wanted = Set.copyOf(parts);
            return new Content(
                    state -> state.partialSnapshot(model, wanted),
                    "everything but some parts of the model '" + model + "'");
        }
    }

    /** Takes a backup once the member has reached a read point. See {@link org.consort.GroupAdmin#backup}. */
    public CompletableFuture<Receipt> take(
            MemberContext context, GroupState state, LinearizableReads reads, OutputStream out, Content content) {
        CompletableFuture<Outcome<Receipt>> result =
                context.executors().callbacks().future();
        Consumer<Outcome<Receipt>> then =
                outcome -> context.executors().callbacks().complete(() -> result.complete(outcome));
        reads.ask(point -> {
            if (point instanceof Outcome.Done) {
                capture(context, state, out, content, then);
            } else {
                then.accept(point);
            }
        });
        return ValueFuture.of(result);
    }

    /** Takes the snapshot, and starts writing the backup on a worker thread. Must be called on the group's thread. */
    private void capture(
            MemberContext context,
            GroupState state,
            OutputStream out,
            Content content,
            Consumer<Outcome<Receipt>> then) {
        Optional<String> obstacle = isWriting.get()
                ? Optional.of("another backup is in progress")
                : state.missingModel().or(() -> incompleteModel(state));
        if (obstacle.isPresent()) {
            then.accept(new Outcome.NotExecuted<>(
                    Outcome.Reason.BUSY, obstacle.get() + ": try again, or at another member"));
            return;
        }
        Receipt at = new Receipt(state.epoch(), state.lastIndex());
        GroupSnapshot snapshot;
        try {
            snapshot = content.capture().apply(state).orElse(null);
        } catch (RuntimeException | Error e) {
            then.accept(failure(e));
            throw e;
        }
        if (snapshot == null) {
            then.accept(new Outcome.NotExecuted<>(
                    Outcome.Reason.REFUSED, "the model does not exist, or has no parts: take a full backup"));
            return;
        }
        isWriting.set(true);
        BackupLabel label =
                new BackupLabel(Instant.ofEpochMilli(context.environment().wallClockMillis()), content.omitted());
        WatchedStream watched = new WatchedStream(out);
        watched.watch(context, () -> {
            snapshot.discard();
            then.accept(failure(WatchedStream.stalled()));
        });
        // The transfer executor is not used, because a slow reader of the backup must not hold up compaction or joins.
        context.executors().workers().execute(() -> {
            Outcome<Receipt> outcome = new Outcome.Done<>(at, at);
            try {
                BackupFile.write(context.name(), label, snapshot::writeTo, watched);
            } catch (IOException | RuntimeException | Error e) {
                snapshot.discard();
                outcome = failure(e);
            }
            watched.end();
            isWriting.set(false);
            then.accept(outcome);
        });
    }

    private static Optional<String> incompleteModel(GroupState state) {
        return state.machines().enabled(state.levels()).stream()
                .filter(model -> !model.machine().isComplete())
                .findFirst()
                .map(model -> "this member lacks a part of the state of model '" + model.name() + "'");
    }

    private static Outcome<Receipt> failure(Throwable e) {
        return new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, "the backup can't be written: " + e);
    }
}
