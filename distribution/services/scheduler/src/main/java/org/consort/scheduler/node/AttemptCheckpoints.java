package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.zip.ZipException;
import org.consort.Member;
import org.consort.NotExecutedException;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.checkpoint.CheckpointDirectory;
import org.consort.scheduler.checkpoint.CheckpointDirectory.WrittenInPlaceException;
import org.consort.scheduler.checkpoint.CheckpointFiles;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.CheckpointTransfer;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.Blocking;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores a checkpoint before the command of an attempt starts, and saves those that it writes. The methods block. Not thread-safe. */
final class AttemptCheckpoints implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AttemptCheckpoints.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String id;
    private final Job.Attempt attempt;
    private final int copies;
    private final CheckpointTable table;
    private final CheckpointReplicator replicator;
    private final CheckpointDirectory directory;

    private String origin = "";
    private String problem = "";
    /** The number of the uncommitted checkpoint, or else of the next one. */
    private long sequence;

    private long pauseNanos = POLL_NANOS;
    private Optional<Path> taken = Optional.empty();
    private Optional<Manifest> uncommitted = Optional.empty();

    AttemptCheckpoints(Job job, Path folder, CheckpointTable table, CheckpointReplicator replicator)
            throws IOException {
        CheckpointPolicy policy = job.spec().checkpoint().orElseThrow();
        this.id = job.id();
        this.attempt = job.attempt().orElseThrow();
        this.copies = policy.copies();
        this.table = table;
        this.replicator = replicator;
        this.directory = new CheckpointDirectory(folder, policy.matcher());
    }

    /** Where this attempt has started, as a message for operators; empty for the first one. */
    String origin() {
        return origin;
    }

    /**
     * Restores the newest intact checkpoint. Keeps trying for as long as a member has one, until it is told to stop.
     *
     * @return the variables for the command; empty if it must not start
     */
    Optional<Map<String, String>> restore(CompletableFuture<?> stop) throws InterruptedException {
        do {
            try {
                Optional<String> restart = tryRestore();
                update(row -> row, "");
                pauseNanos = POLL_NANOS;
                return restart.map(path -> Map.of(
                        "CONSORT_RESTART",
                        path,
                        "CONSORT_CHECKPOINT_DIR",
                        directory.path().toString()));
            } catch (IOException | NotExecutedException e) {
                report("can't restore its checkpoint yet", e);
            }
        } while (!Blocking.await(stop, pauseNanos));
        return Optional.empty();
    }

    /** Returns the path, which is "" if the job has never had a checkpoint. */
    private Optional<String> tryRestore() throws IOException, InterruptedException {
        CheckpointRow row = update(same -> same, problem);
        sequence = row.sequence();
        if (row.committed().isEmpty()) {
            origin = attempt.number() == 1 ? "" : "started over, because no checkpoint had been committed";
            return Optional.of("");
        }
        Manifest newest = row.committed().get(0);
        for (Manifest checkpoint : row.available(replicator.members())) {
            replicator.fetch(checkpoint);
            try {
                Path path = replicator
                        .store()
                        .unpack(checkpoint.archive(), directory.path().resolveSibling("restart"));
                origin = "resumed from " + checkpoint.name()
                        + (checkpoint.equals(newest)
                                ? ""
                                : ", because no member has an intact copy of the later " + newest.name());
                return Optional.of(path.toString());
            } catch (ZipException e) {
                // All copies are the same, so only an older checkpoint can help.
                LOG.warn("job={} checkpoint {} is invalid: {}", id, checkpoint.name(), e.getMessage());
            }
        }
        return Optional.empty();
    }

    /** Saves checkpoints until the command has ended. If it writes them faster than they are copied, some are skipped. */
    void saveUntil(CompletableFuture<?> ended) throws InterruptedException, WrittenInPlaceException {
        while (!Blocking.await(ended, pauseNanos)) {
            saveNewest();
        }
    }

    /** Takes, packs, copies and commits a checkpoint. After a failure, the next call continues, unless there is a newer one. */
    void saveNewest() throws InterruptedException, WrittenInPlaceException {
        try {
            taken = directory.takeNewest().or(() -> taken);
            if (taken.isPresent()) {
                uncommitted = Optional.of(pack(taken.get()));
                taken = Optional.empty();
                directory.deleteTaken();
            }
            if (uncommitted.isPresent()) {
                Manifest copied = uncommitted.get().heldBy(replicator.replicate(uncommitted.get(), copies).stream());
                List<Member> members = replicator.members();
                directory.checkWrites();
                update(row -> row.with(copied, members), "");
                sequence++;
                uncommitted = Optional.empty();
            }
            pauseNanos = POLL_NANOS;
        } catch (IOException | NotExecutedException e) {
            report("its latest checkpoint is not saved", e);
        }
    }

    private Manifest pack(Path checkpoint) throws IOException, InterruptedException {
        if (uncommitted.isPresent()) {
            // Its copies become garbage, which may free the space for this one.
            uncommitted = Optional.empty();
            sequence++;
        }
        CheckpointStore store = replicator.store();
        ArchiveId archive = store.pack(checkpoint, sha256 -> new ArchiveId(id, attempt.token(), sequence, sha256));
        return new Manifest(
                archive,
                checkpoint.getFileName().toString(),
                attempt.number(),
                store.size(archive),
                JobTable.now(),
                List.of(attempt.member().name()));
    }

    /** Shows a failure in the job's state, and backs off. */
    private void report(String what, Exception cause) throws InterruptedException {
        String text = what + ": " + CheckpointFiles.explain(cause);
        if (!text.equals(problem)) {
            LOG.warn("job={} {}", id, text);
        }
        pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        try {
            update(row -> row, text);
        } catch (IOException e) {
            LOG.debug("job={} the next try reports the failure again", id, e);
        }
    }

    private CheckpointRow update(UnaryOperator<CheckpointRow> change, String newProblem)
            throws IOException, InterruptedException {
        problem = newProblem;
        String note = JobLifecycle.join(origin, problem);
        long least = sequence;
        return CheckpointTransfer.await(table.update(
                        id, attempt.token(), row -> change.apply(row).noted(attempt.token(), least, note)))
                .orElseThrow(() -> new IOException("attempt " + attempt.number() + " is over"));
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
