package org.consort.scheduler.node;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Member;
import org.consort.NotExecutedException;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.Job;
import org.consort.scheduler.Job.Archive.Kind;
import org.consort.scheduler.archive.Tar;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.CheckpointTransfer;
import org.consort.scheduler.checkpoint.DiskFullException;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.process.CommandProcess;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Restores a job's own directory before its command starts, and saves it as checkpoints and as the result. The methods
 * block. Not thread-safe.
 */
final class AttemptFiles {

    private static final Logger LOG = PlainTextLogger.of(AttemptFiles.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long OPEN_TOO_LONG_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long LONG_PAUSE_MILLIS = 250;

    /**
     * After checking or pausing a job, wait this many times as long as that took, so that checks and pauses take at
     * most a tenth of the job's time.
     */
    private static final int REST_FACTOR = 9;

    private final Job job;
    private final Job.Attempt attempt;
    private final JobSlot.Context context;
    private final CheckpointReplicator replicator;
    private final JobDirectory directory;
    private String origin = "";
    private String problem = "";

    /** The sequence number of the uncommitted archive or, if there is none, of the next archive. */
    private long sequence = 1;

    private long backoffNanos = POLL_NANOS;
    private long restUntilNanos = System.nanoTime();
    private long closedAtNanos = System.nanoTime();
    private JobDirectory.Matches packed = JobDirectory.Matches.NONE;
    private Optional<Manifest> uncommitted = Optional.empty();

    AttemptFiles(Job job, JobSlot.Context context) {
        this.job = job;
        this.attempt = job.attempt().orElseThrow();
        this.context = context;
        this.replicator = context.replicator();
        this.directory = context.folders().directory(job);
    }

    /**
     * Returns a message for operators that says which checkpoint this attempt resumed from, or that it started over. It
     * is empty at the job's first start, and if the job has no checkpoint policy.
     */
    String origin() {
        return origin;
    }

    /**
     * Unpacks the newest archive that some member holds into the job's directory, and returns its manifest. If the job
     * has no archive, the directory stays empty. Fails if the attempt is stopped in the meantime.
     */
    Optional<Manifest> restore(CompletableFuture<?> stop) throws IOException, InterruptedException {
        // A local read is enough. This replica has applied the start of this attempt, after which no earlier attempt
        // can add a checkpoint.
        CheckpointRow row = context.table().checkpoints().known(job.id());
        sequence = Math.max(sequence, row.sequence());
        Optional<Manifest> source = row.source(replicator.members(), attempt.number());
        if (source.isEmpty() && !row.committed().isEmpty()) {
            throw new IOException("no running member has its files");
        }
        Files.createDirectories(directory.path());
        if (source.isPresent()) {
            // Check who wrote the archive and that it is signed, because it may contain executable files.
            if (context.table()
                    .attempts()
                    .author(source.get())
                    .filter(author -> context.group().spi().isOperator(author.name()))
                    .isEmpty()) {
                throw new IOException(source.get().name() + " was not written by a member in security.operators");
            } else if (!context.table().signatures().trusts(source.get())) {
                throw new IOException(source.get().name() + " was not signed with any of this node's secrets");
            }
            directory.restore(out -> replicator.read(source.get(), new FilterOutputStream(out) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (stop.isDone()) {
                        throw new CancellationException();
                    }
                    out.write(bytes, offset, length);
                }
            }));
        }
        Optional<CheckpointPolicy> policy = job.spec().checkpoint();
        if (policy.isPresent()) {
            packed = directory.find(policy.get());
            origin = origin(source.filter(each -> each.kind() == Kind.CHECKPOINT), row);
            note("");
        }
        return source;
    }

    private String origin(Optional<Manifest> checkpoint, CheckpointRow row) {
        if (checkpoint.isEmpty()) {
            // A non-zero token means that an earlier start has written a note, even if this is still attempt 1.
            return attempt.number() == 1 && row.token() == 0
                    ? ""
                    : "started over, because no checkpoint had been committed";
        }
        Manifest newest = row.committed().get(0);
        return "resumed from " + checkpoint.get().name()
                + (checkpoint.get().equals(newest)
                        ? ""
                        : ", because no member has an intact copy of the later " + newest.name());
    }

    /**
     * Saves checkpoints until the command has ended. If the command writes checkpoints faster than they can be copied,
     * some are skipped.
     */
    void saveWhileRunning(CommandProcess process) throws InterruptedException {
        while (!Blocking.await(process.ended(), Math.max(backoffNanos, restUntilNanos - System.nanoTime()))) {
            try {
                String hint = process.isEnding() ? "" : packIfChanged(process);
                commit();
                note(hint);
                backoffNanos = POLL_NANOS;
            } catch (IOException | UncheckedIOException | NotExecutedException e) {
                report("its latest checkpoint is not saved", e);
            }
        }
    }

    /**
     * Packs the directory if the command has written a new checkpoint. Returns a hint about why no checkpoints are
     * saved if the job's pattern or program seems to be at fault, and otherwise an empty string.
     */
    private String packIfChanged(CommandProcess process) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        CheckpointPolicy policy = job.spec().checkpoint().orElseThrow();
        JobDirectory.Matches found = directory.find(policy);
        boolean hasChanged = found.newestSince(packed).isPresent();
        Optional<Path> open = hasChanged ? process.openCheckpoint() : Optional.empty();
        rest(beganNanos);
        if (open.isPresent()) {
            return beganNanos - closedAtNanos > OPEN_TOO_LONG_NANOS
                    ? "its next checkpoint waits until " + open.get() + " is closed"
                    : "";
        } else if (hasChanged) {
            packPaused(process, policy);
        }
        closedAtNanos = System.nanoTime();
        return found.directory()
                .filter(any -> found.files().isEmpty())
                .map(name -> "it has no checkpoints, because " + name
                        + " is a directory: the pattern must name the last file, as in '" + policy.pattern() + "/done'")
                .orElse("");
    }

    private void packPaused(CommandProcess process, CheckpointPolicy policy) throws IOException, InterruptedException {
        // Check the space and the directory's contents first, so that the command is not paused for a copy that would
        // fail.
        try {
            replicator.store().requireSpace(Tar.inspect(directory.path()).checkedBytes());
        } catch (DiskFullException e) {
            abandonUncommitted();
            throw e;
        }
        long beganNanos = System.nanoTime();
        JobDirectory.Matches found;
        CheckpointStore.Draft draft;
        try {
            if (!process.pause()) {
                return;
            }
            found = directory.find(policy);
            draft = replicator.store().pack(directory, () -> !process.isEnding());
        } catch (CancellationException isEnding) {
            return;
        } finally {
            process.resume();
            rest(beganNanos);
        }
        long pausedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
        try (draft) {
            Optional<Path> newest = found.newestSince(packed);
            // Discard the copy if the command is being ended. That also ends its pause, so the files may have changed
            // during the copy.
            if (newest.isPresent() && !process.isEnding()) {
                uncommitted =
                        Optional.of(save(draft, Kind.CHECKPOINT, newest.get().toString()));
                packed = found;
                if (pausedMillis >= LONG_PAUSE_MILLIS) {
                    LOG.info("job={} was paused for {} ms, to copy its directory", job.id(), pausedMillis);
                }
            }
        }
    }

    private void rest(long beganNanos) {
        long nowNanos = System.nanoTime();
        restUntilNanos = nowNanos + REST_FACTOR * (nowNanos - beganNanos);
    }

    /**
     * After the command has ended, adds the checkpoint that is not committed yet to the result. After a hand-over, that
     * checkpoint is the directory in its current state.
     *
     * @param wasGentle whether the command was stopped without leaving a half-written file
     */
    AttemptResult packLastCheckpoint(AttemptResult ended, boolean wasGentle) throws InterruptedException {
        Optional<CheckpointPolicy> policy =
                job.spec().checkpoint().filter(any -> ended.cause() == AttemptResult.Cause.HAND_OVER);
        String note = "";
        try {
            Optional<Path> newest =
                    policy.isPresent() ? directory.find(policy.get()).newestSince(packed) : Optional.empty();
            if (newest.isPresent() && !wasGentle) {
                note = "its last checkpoint is not saved: " + newest.get()
                        + " was still open when the command was stopped";
                LOG.warn("job={} {}", job.id(), note);
            } else if (newest.isPresent()) {
                uncommitted = Optional.of(pack(Kind.CHECKPOINT, newest.get().toString()));
            }
        } catch (IOException | UncheckedIOException e) {
            return unsaved(ended.with(uncommitted.stream().toList(), ""), "its last checkpoint", e);
        }
        return ended.with(uncommitted.stream().toList(), note);
    }

    /** Packs the job's directory as its result archive, and adds the archive to the attempt's result. */
    AttemptResult packResult(AttemptResult ended) throws InterruptedException {
        try {
            if (directory.isEmpty()) {
                return ended;
            }
            String omitted = omitted(directory.tidy());
            Manifest result = pack(Kind.RESULT, "result");
            return ended.with(
                    Stream.concat(ended.archives().stream(), Stream.of(result)).toList(), omitted);
        } catch (IOException | UncheckedIOException e) {
            return unsaved(ended, "its result", e);
        }
    }

    /** Returns the result that must be recorded if the node stops before it has saved the attempt's files. */
    AttemptResult unsaved(AttemptResult ended, boolean isFinal) {
        boolean isHandedOver = ended.cause() == AttemptResult.Cause.HAND_OVER
                && job.spec().checkpoint().isPresent();
        return isFinal || isHandedOver
                ? ended.unsaved(where(isFinal ? "its result" : "its last checkpoint", ""))
                : ended;
    }

    private AttemptResult unsaved(AttemptResult ended, String what, Exception cause) {
        String where = where(what, " (" + JobDirectory.explain(cause) + ")");
        LOG.warn("job={} {}", job.id(), where);
        return ended.unsaved(where);
    }

    private String where(String what, String reason) {
        return what + " is not saved" + reason + ", but is in " + directory.path() + " on member "
                + attempt.member().name();
    }

    /**
     * Copies the attempt's final archives to as many of the required members as is possible now. The archives are
     * committed even with too few copies, because no later archive will replace them.
     */
    AttemptResult copy(AttemptResult ended) throws InterruptedException {
        if (context.group().state() != Group.State.ACTIVE) {
            return ended;
        }
        // After a hand-over, make at least two copies, because this member may be about to leave.
        int copies = Math.max(
                CheckpointReplicator.copies(job.spec()), ended.cause() == AttemptResult.Cause.HAND_OVER ? 2 : 1);
        List<Manifest> copied = new ArrayList<>();
        String note = "";
        for (Manifest archive : ended.archives()) {
            CheckpointReplicator.Copies made = replicator.replicate(archive, copies);
            copied.add(made.archive());
            if (archive.kind() == Kind.CHECKPOINT
                    && made.archive().holders().size() < copies
                    && !made.failures().isEmpty()) {
                note = "its last checkpoint has too few copies (" + made.failures() + ")";
                LOG.warn("job={} {}", job.id(), note);
            }
        }
        return ended.with(copied, note);
    }

    private static String omitted(List<Path> files) {
        return files.isEmpty()
                ? ""
                : "its result lacks '" + files.get(0) + "'"
                        + (files.size() > 1 ? " and " + (files.size() - 1) + " more" : "")
                        + ", because links must not leave the directory";
    }

    /**
     * Packs the directory into an archive. If that fails, for example for lack of space, stores a link to the directory
     * instead, which is safe because the command has ended.
     */
    private Manifest pack(Kind kind, String name) throws IOException, InterruptedException {
        try (CheckpointStore.Draft draft = replicator.store().pack(directory, () -> true)) {
            return save(draft, kind, name);
        } catch (IOException e) {
            LOG.debug("job={} its directory can't be copied, and is kept as it is", job.id(), e);
            try (CheckpointStore.Draft draft = replicator.store().link(directory)) {
                return save(draft, kind, name);
            }
        }
    }

    private Manifest save(CheckpointStore.Draft draft, Kind kind, String name) throws IOException {
        // Abandon the uncommitted archive only after the new one is saved, so that it is kept if saving fails.
        long next = sequence + (uncommitted.isPresent() ? 1 : 0);
        ArchiveId archive = new ArchiveId(job.id(), attempt.token(), next, draft.sha256());
        Manifest manifest = new Manifest(
                archive,
                kind,
                name,
                attempt.number(),
                draft.bytes(),
                JobTable.now(),
                List.of(attempt.member().name()));
        draft.save(archive);
        abandonUncommitted();
        return manifest;
    }

    /**
     * Abandons the uncommitted archive, if any. After the next change of the job's checkpoint row, the archive's copies
     * become garbage, and deleting them may free the space for a later archive.
     */
    private void abandonUncommitted() {
        if (uncommitted.isPresent()) {
            uncommitted = Optional.empty();
            sequence++;
        }
    }

    private void commit() throws IOException, InterruptedException {
        if (uncommitted.isPresent()) {
            requireGroup();
            Manifest copied = replicator
                    .replicate(uncommitted.get(), CheckpointReplicator.copies(job.spec()))
                    .all();
            List<Member> members = replicator.members();
            update(row -> row.with(copied, members), "");
            sequence++;
            uncommitted = Optional.empty();
        }
    }

    /** Reports a failure in the job's status, and increases the delay before the next try. */
    private void report(String what, Exception cause) throws InterruptedException {
        String text = what + ": " + JobDirectory.explain(cause);
        if (!text.equals(problem)) {
            LOG.warn("job={} {}", job.id(), text);
        }
        backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
        try {
            update(row -> row, text);
        } catch (IOException | NotExecutedException e) {
            LOG.debug("job={} the next try reports the failure again", job.id(), e);
        }
    }

    private void note(String text) throws IOException, InterruptedException {
        CheckpointRow row = context.table().checkpoints().known(job.id());
        if (!text.equals(problem) || row.token() != attempt.token()) {
            update(same -> same, text);
        }
    }

    private void update(UnaryOperator<CheckpointRow> change, String newProblem)
            throws IOException, InterruptedException {
        String note = JobLifecycle.join(origin, newProblem);
        long least = sequence;
        // If the write fails, the row may have either the old or the new text. Use a non-empty placeholder, so that a
        // later note clears the text.
        problem = newProblem.isEmpty() ? "unknown" : newProblem;
        requireGroup();
        CompletableFuture<Optional<CheckpointRow>> written = context.table()
                .checkpoints()
                .update(job.id(), attempt.token(), row -> change.apply(row).noted(attempt.token(), least, note));
        while (!Blocking.await(written, POLL_NANOS)) {
            requireGroup();
        }
        if (CheckpointTransfer.await(written).isEmpty()) {
            throw new IOException("attempt " + attempt.number() + " is over");
        }
        problem = newProblem;
    }

    /**
     * Throws if the group is not active. A request would otherwise wait for as long as the group is blocked, and the
     * command may end in the meantime. It is safe to retry the request later.
     */
    private void requireGroup() throws IOException {
        if (context.group().state() != Group.State.ACTIVE) {
            throw new IOException("this member can't reach its group");
        }
    }
}
