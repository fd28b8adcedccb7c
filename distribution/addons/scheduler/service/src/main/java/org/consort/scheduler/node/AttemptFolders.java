package org.consort.scheduler.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consort.internal.FileTrees;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.spi.MalformedException;
import org.slf4j.Logger;

/**
 * The folders in which attempts run at this member. Each folder is named after its job and its attempt's token. A
 * folder is deleted only when the job table shows that it is no longer needed, so the files of a job that was lost at
 * this member survive a restart of the node. Thread-safe.
 */
record AttemptFolders(Path root) {

    private static final Logger LOG = PlainTextLogger.of(AttemptFolders.class);
    private static final Pattern NAME = Pattern.compile("([A-Za-z0-9._-]{1,64})\\.([0-9]{1,18})");

    Path of(Job job) {
        return of(job.id(), job.attempt().orElseThrow().token());
    }

    private Path of(String id, long token) {
        return root.resolve(id + "." + token);
    }

    JobDirectory directory(Job job) {
        return new JobDirectory(of(job).resolve("job"));
    }

    /**
     * Writes the result of an attempt to disk, so that the next scheduler on this node can record it if this scheduler
     * cannot.
     */
    void write(Job job, AttemptResult result) {
        try {
            Files.move(
                    Files.write(of(job).resolve("draft"), result.write(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC),
                    of(job).resolve("ended"),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn("job={} its outcome can't be kept on disk, in case this node stops: {}", job.id(), e.toString());
        }
    }

    /**
     * Reads the result of an attempt from disk. Returns empty if the attempt had not ended when its scheduler stopped.
     */
    Optional<AttemptResult> read(Job job) {
        return read(of(job));
    }

    private static Optional<AttemptResult> read(Path folder) {
        try {
            return Optional.of(AttemptResult.read(Files.readAllBytes(folder.resolve("ended"))));
        } catch (IOException | MalformedException e) {
            return Optional.empty();
        }
    }

    /** Deletes an attempt's {@code $TMPDIR} to free its space, because the attempt's folder may be kept. */
    void deleteTemporaryFiles(Job job) {
        delete(of(job).resolve("scratch/tmp"));
    }

    /**
     * Deletes the {@code $TMPDIR} of every attempt that an earlier scheduler has left. Must be called before any new
     * attempt starts.
     */
    void deleteTemporaryFiles() throws IOException {
        FileTrees.list(root).forEach(folder -> delete(folder.resolve("scratch/tmp")));
    }

    /** Returns the ids of the jobs that have a folder. */
    Set<String> jobs() throws IOException {
        return FileTrees.list(root).stream()
                .map(folder -> NAME.matcher(folder.getFileName().toString()))
                .filter(Matcher::matches)
                .map(name -> name.group(1))
                .collect(Collectors.toSet());
    }

    /** Deletes the folders that are no longer needed. Blocks. A deletion that fails is retried in the next call. */
    void sweep(JobTable table, CheckpointStore store, String self) {
        try {
            Set<Path> unneeded = new HashSet<>();
            for (Path folder : FileTrees.list(root)) {
                Matcher name = NAME.matcher(folder.getFileName().toString());
                if (name.matches() && !isNeeded(table, self, name.group(1), Long.parseLong(name.group(2)))) {
                    unneeded.add(folder);
                }
            }
            if (!unneeded.isEmpty()) {
                // List the linked archives only after reading the table. A link is created before the table changes, so
                // this order cannot miss one.
                store.linked().forEach(archive -> unneeded.remove(of(archive.job(), archive.token())));
                unneeded.forEach(AttemptFolders::delete);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("can't clean up {} now", root, e);
        }
    }

    /** Deletes a folder. A folder that cannot be deleted is renamed, so that later sweeps do not keep retrying it. */
    static void delete(Path folder) {
        try {
            // Try twice, because the last processes of a killed attempt may still have been writing.
            boolean isGone = JobDirectory.remove(folder);
            if (!isGone && !JobDirectory.remove(folder)) {
                LOG.warn(
                        "can't delete {}: do that yourself",
                        Files.move(folder, folder.resolveSibling(folder.getFileName() + ".garbage")));
            }
        } catch (IOException e) {
            LOG.debug("can't delete {} now", folder, e);
        }
    }

    private boolean isNeeded(JobTable table, String self, String id, long token) throws IOException {
        if (table.revision() < token || table.isUnreadable(id)) {
            return true;
        }
        Optional<VersionedJob> version = table.known(id);
        Optional<Job> known = version.map(VersionedJob::job).filter(job -> job.index() < token);
        Optional<Job.Attempt> last = known.flatMap(Job::attempt).filter(attempt -> attempt.token() == token);
        if (known.filter(AttemptFolders::mayWantFiles).isPresent() && hasUnrecordedFiles(table, of(id, token))) {
            return true;
        } else if (last.isEmpty()) {
            // Keep the files if the group may have lost the record of this attempt because it was bootstrapped again or
            // restored.
            return token < table.tokenBase()
                    && known.filter(later -> JobLifecycle.usedAttempts(later) > 0)
                            .isEmpty()
                    && !new JobDirectory(of(id, token).resolve("job")).isEmpty();
        }
        Job job = known.orElseThrow();
        boolean isOwn = last.get().member().name().equals(self);
        return job.state() == Job.State.RUNNING
                || isOwn && (table.awaitingReport(id).isPresent() || isOnlyResult(table, job))
                // Also keep the folder if the job has changed, because the reads above may then have seen different
                // versions of it.
                || !table.isLatest(version.orElseThrow());
    }

    private static boolean mayWantFiles(Job job) {
        return job.state() != Job.State.SUCCEEDED
                && job.state() != Job.State.CANCELLED
                && !JobLifecycle.isCancelled(job);
    }

    /**
     * Returns true if the folder has the only copy of the attempt's last checkpoint or result, even if a later attempt
     * has already started without that copy.
     */
    private static boolean hasUnrecordedFiles(JobTable table, Path folder) {
        return read(folder)
                .filter(end -> !end.isSaved()
                        || end.cause() != AttemptResult.Cause.FAULT
                                && end.archives().stream()
                                        .anyMatch(archive ->
                                                table.attempts().author(archive).isEmpty()))
                .isPresent();
    }

    private boolean isOnlyResult(JobTable table, Job job) throws IOException {
        return job.state().isFinal()
                && job.state() != Job.State.CANCELLED
                && !JobLifecycle.isCancelled(job)
                && table.checkpoints().known(job.id()).onlyResult().committed().isEmpty()
                && !directory(job).isEmpty();
    }
}
