package org.consort.host.durable.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.host.base.runtime.Spool;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the retained state of a node that stops, so that its next process can continue the group. {@link StateLoader}
 * reads it. See {@code docs/internals/adr/0074-a-planned-stop-saves-the-state.md}. Runs on the transfer executor.
 */
public final class StateSaver {
    private static final Logger LOG = PlainTextLogger.of(StateSaver.class);
    private static final long RETRY_NANOS = 2_000_000_000L;

    /**
     * The progress of saving a state. The futures fail with an {@link UncheckedIOException}.
     *
     * @param tried completes when the first attempt has ended
     * @param ended completes when the state is on disk, or is given up
     */
    public record Progress(CompletableFuture<Void> tried, CompletableFuture<Void> ended) {
        /** The progress of a node that has nothing to save. */
        public static final Progress NONE =
                new Progress(CompletableFuture.completedFuture(null), CompletableFuture.completedFuture(null));

        /** Returns why the first attempt has failed, or empty if it has not. */
        public Optional<UncheckedIOException> failure() {
            return tried.handle((none, failure) -> Optional.ofNullable((UncheckedIOException) failure))
                    .getNow(Optional.empty());
        }

        /** Completes the futures of another progress like those of this one. */
        public void forwardTo(Progress other) {
            tried.whenComplete((none, failure) -> complete(other.tried, failure));
            ended.whenComplete((none, failure) -> complete(other.ended, failure));
        }
    }

    private final GroupContext groupContext;
    private final String group;
    private final RetainedState.Kept kept;
    private final SavedFiles files;
    private final long giveUpNanos;
    private final Progress progress = new Progress(new CompletableFuture<>(), new CompletableFuture<>());

    private StateSaver(GroupContext groupContext, RetainedState.Kept kept, long patienceNanos) {
        this.groupContext = groupContext;
        this.group = groupContext.requestedSettings().name();
        this.kept = kept;
        this.files =
                SavedFiles.of(groupContext.disk(), groupContext.status().self().incarnation());
        this.giveUpNanos = groupContext.environment().nanoTime() + patienceNanos;
    }

    /**
     * Starts saving the retained state, if there is one. May be called from any thread.
     *
     * @param patienceNanos for how long a failed write is repeated. Other members are not relied on, because they may
     *     be stopping too
     * @param rescue receives the copy if some model can't write its state
     */
    public static Progress save(
            GroupContext groupContext, RetainedState retained, long patienceNanos, Consumer<LocalSnapshot> rescue) {
        Optional<RetainedState.Kept> kept = retained.keep();
        if (kept.isEmpty()) {
            return retained.failure().map(why -> unretained(groupContext, why)).orElse(Progress.NONE);
        }
        StateSaver saver = new StateSaver(groupContext, kept.get(), patienceNanos);
        LocalSnapshot copy = kept.get().copy();
        groupContext.executors().transfer().execute(() -> {
            if (!copy.isComplete()) {
                rescue.accept(copy);
            }
            saver.attempt();
        });
        return saver.progress;
    }

    private static Progress unretained(GroupContext groupContext, String why) {
        UncheckedIOException failure = describe(groupContext, new IOException(why), false);
        LOG.error("CONSORT-H425 {}", failure.getMessage());
        return new Progress(CompletableFuture.failedFuture(failure), CompletableFuture.failedFuture(failure));
    }

    private void attempt() {
        try {
            write();
            LOG.info(
                    "group={} state=saved index={} file={}",
                    group,
                    kept.copy().head().lastIndex(),
                    files.where());
            progress.tried().complete(null);
            end(null);
        } catch (IOException | RuntimeException | Error e) {
            boolean triesAgain =
                    kept.copy().isComplete() && groupContext.environment().nanoTime() - giveUpNanos < 0;
            UncheckedIOException failure = describe(groupContext, e, triesAgain);
            if (progress.tried().completeExceptionally(failure) || !triesAgain) {
                LOG.error("CONSORT-H425 {}", failure.getMessage());
            }
            if (triesAgain) {
                groupContext
                        .environment()
                        .after(
                                RETRY_NANOS,
                                () -> groupContext.executors().transfer().execute(this::attempt));
            } else {
                end(failure);
            }
        }
    }

    private void end(@Nullable Throwable failure) {
        kept.copy().close();
        complete(progress.ended(), failure);
    }

    private static void complete(CompletableFuture<Void> future, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(failure);
        }
    }

    private static UncheckedIOException describe(GroupContext groupContext, Throwable cause, boolean triesAgain) {
        String outlook = triesAgain
                ? "It may be the only copy, so the node tries again for some minutes: free some space"
                : "The node has given up";
        return new UncheckedIOException(
                "the state of group " + groupContext.requestedSettings().name() + " can't be saved in "
                        + groupContext.disk().where() + ": " + cause.getMessage() + ". " + outlook,
                cause instanceof IOException known ? known : new IOException(cause));
    }

    private void write() throws IOException {
        LocalSnapshot copy = kept.copy();
        Map<String, Spool> models = copy.spooled();
        List<String> incomplete = copy.incompleteModels(models);
        if (!copy.isComplete()) {
            throw new IOException("not all of the models " + incomplete + " could write their state");
        }
        BackupLabel label = BackupLabel.lackingModels(
                Instant.ofEpochMilli(groupContext.environment().wallClockMillis()), incomplete);
        try {
            files.writeState(group, label, out -> copy.writeTo(models, out));
        } catch (IOException e) {
            // The spools are on the same disk, and may take the space that the file needs.
            for (Spool spool : models.values()) {
                spool.leaveDisk();
            }
            files.writeState(group, label, out -> copy.writeTo(models, out));
        }
        ByteWriter notes = new ByteWriter().putText(groupContext.status().self().name());
        kept.parting().write(notes);
        notes.putLong(kept.origin()).putBytes(kept.notes());
        files.writeNotes(copy.writeStandIns(notes).toBytes());
    }
}
