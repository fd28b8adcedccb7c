package org.consort.scheduler.node;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.SchedulerError;
import org.consort.scheduler.archive.Tar;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.DiskFullException;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.Blocking;

/** Submits a job with input files. The job is created only after the input archive is on enough disks. */
record InputUpload(JobSlot.Context context, JobSpec spec, InputStream input, long limitBytes) {

    /**
     * The transfer rate from which the time limit of an upload is computed; it is far slower than any network. After
     * that time limit, the members delete an input whose submitter has died.
     */
    private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

    private static final Duration LEAST_TIME = Duration.ofMinutes(10);

    /**
     * Stores and replicates the input, and submits the job. Blocks, and throws a {@link ConsortException} on failure.
     */
    Job submit() throws InterruptedException {
        CheckpointStore store = context.replicator().store();
        try (CheckpointStore.Draft draft = store.draft(0, bytes -> bytes <= limitBytes, out -> Tar.copy(input, out))) {
            draft.validate(limitBytes);
            return submit(draft);
        } catch (CancellationException tooLarge) {
            throw new RejectedException(
                    SchedulerError.INVALID_INPUT,
                    "the input is larger than the " + limitBytes
                            + " bytes that this member accepts: free some disk space, raise input.limit.bytes, or use shared storage");
        } catch (IOException e) {
            throw new RejectedException(
                    e instanceof DiskFullException ? SchedulerError.FULL : SchedulerError.INVALID_INPUT,
                    "the input can't be used: " + JobDirectory.explain(e));
        }
    }

    private Job submit(CheckpointStore.Draft draft) throws IOException, InterruptedException {
        int copies = CheckpointReplicator.copies(spec);
        long bytes = draft.bytes();
        String sha256 = draft.sha256();
        long token = await(context.table()
                .beginUpload(spec.id(), LEAST_TIME.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND * copies)));
        try {
            ArchiveId id = new ArchiveId(spec.id(), token, 0, sha256);
            draft.save(id);
            Manifest own = new Manifest(id, Job.Archive.Kind.INPUT, "input", 0, bytes, JobTable.now(), List.of());
            return await(context.table().submit(spec, Optional.of(copy(own, copies))));
        } finally {
            context.table().endUpload(spec.id(), token);
        }
    }

    private Manifest copy(Manifest own, int copies) throws InterruptedException {
        try {
            return context.replicator().replicate(own, copies).allPossible();
        } catch (IOException e) {
            throw new RejectedException(SchedulerError.FULL, "the input can't be stored safely: " + e.getMessage());
        }
    }

    private static <T> T await(CompletableFuture<T> request) throws InterruptedException {
        Blocking.await(request, Long.MAX_VALUE);
        return Blocking.join(Outcome.of(request)).orThrow();
    }
}
