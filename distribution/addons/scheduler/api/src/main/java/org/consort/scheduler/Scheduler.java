package org.consort.scheduler;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.RejectedException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs commands at the members of a group, and keeps their results for as long as the group exists.
 *
 * <p>The scheduler is an OSGi service with the property {@code consort.group}, on each node that has a configuration
 * {@code org.consort.scheduler-NAME.cfg}. All members give the same answers. No method blocks. A future that fails does
 * so with a {@link ConsortException}, which says whether anything was done. A {@link RejectedException} has a
 * {@link SchedulerError}. Methods throw {@link IllegalArgumentException} if an id is not {@linkplain JobSpec#checkId
 * valid}.
 *
 * <p>In a container, the service is registered when the node has joined its group. While the node rejoins, requests may
 * fail with {@link org.consort.Outcome.Reason#NOT_A_MEMBER}.
 */
@ProviderType
public interface Scheduler {

    /**
     * Queues a job. Completes when the group has accepted it; from then on it survives the crash of any member.
     * Submitting a job again with the same id and content returns the existing job, so it is safe to try again after an
     * unknown outcome.
     */
    CompletableFuture<Job> submit(JobSpec spec);

    /**
     * Queues a job with the files that it starts with. Completes when two members, or as many as its
     * {@link CheckpointPolicy} says, have them on disk; or all members with a scheduler, if there are fewer. It is safe
     * to try again with the same bytes.
     *
     * @param input an uncompressed tar archive of at most {@link #inputLimitBytes}, without links that leave it. It is
     *     read on another thread, and not closed
     * @throws IllegalArgumentException if the job names a {@linkplain JobSpec#directory() directory}
     */
    CompletableFuture<Job> submit(JobSpec spec, InputStream input);

    /** The size of the largest input that this member accepts now, given its settings and its free disk space. */
    long inputLimitBytes();

    /**
     * Writes one of a job's {@linkplain Job#archives() archives} in the tar format, on another thread. Any member can
     * do that, if one that is running has a copy. If the archive is damaged, the future fails before the last bytes are
     * written. The stream is not closed.
     *
     * @param sha256 identifies the archive
     */
    CompletableFuture<Void> fetch(String id, String sha256, OutputStream out);

    /**
     * Cancels a job. A queued job never runs. A running job is killed with all processes that it has started;
     * {@link #finished} completes when that is done. A finished job keeps its state. In all cases, its archives are
     * deleted.
     */
    CompletableFuture<Job> cancel(String id);

    /**
     * Completes when the job has finished. Fails if there is no such job, or if it can't be read; the job itself is not
     * affected.
     */
    CompletableFuture<Job> finished(String id);

    /** Reads a job linearizably. The result is empty if there is no job with this id, or if it was removed. */
    CompletableFuture<Optional<Job>> job(String id);

    /** Reads all jobs linearizably, in the order of their submission. */
    CompletableFuture<List<Job>> jobs();

    /** The last output of a finished job, or of a job that runs at this member. Empty if there is none. */
    CompletableFuture<Optional<JobOutput>> output(String id);
}
