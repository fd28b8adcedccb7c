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
 * so with a {@link ConsortException}, whose type indicates whether the request took effect. A {@link RejectedException}
 * has a {@link SchedulerError}. Methods throw {@link IllegalArgumentException} if an id is not
 * {@linkplain JobSpec#checkId valid}.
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
     * Queues a job together with the files that it starts with. Completes when enough members have the files on disk:
     * two members, or the number in the job's {@link CheckpointPolicy}, or all members with a scheduler if there are
     * fewer. It is safe to retry with the same bytes.
     *
     * @param input an uncompressed tar archive of at most {@link #inputLimitBytes}, without links that point outside
     *     the archive. The stream is read on another thread, and is not closed
     * @throws IllegalArgumentException if the job names a {@linkplain JobSpec#directory() directory}
     */
    CompletableFuture<Job> submit(JobSpec spec, InputStream input);

    /**
     * Returns the size of the largest input that this member currently accepts, given its settings and its free disk
     * space.
     */
    long inputLimitBytes();

    /**
     * Writes one of a job's {@linkplain Job#archives() archives} in the tar format, on another thread. This works at
     * any member, as long as some running member has a copy. If the archive is damaged, the future fails before the
     * last bytes are written. The stream is not closed.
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
     * Returns a future that completes when the job has finished. The future fails if there is no such job, or if the
     * job cannot be read; such a failure does not affect the job itself.
     */
    CompletableFuture<Job> finished(String id);

    /** Reads a job linearizably. The result is empty if there is no job with this id, or if it was removed. */
    CompletableFuture<Optional<Job>> job(String id);

    /** Reads all jobs linearizably, in the order of their submission. */
    CompletableFuture<List<Job>> jobs();

    /**
     * Returns the end of the output of a finished job, or of a job that is running at this member. The result is empty
     * if no output is available.
     */
    CompletableFuture<Optional<JobOutput>> output(String id);
}
