package org.consort.scheduler.node;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.database.RowEvent;
import org.consort.database.WatchListener;
import org.consort.scheduler.Job;

/** Watches a job's row, and completes a future when the job has finished. */
final class JobCompletion implements WatchListener {

    private final JobTable table;
    private final String id;
    private final CompletableFuture<Job> end;

    JobCompletion(JobTable table, String id, CompletableFuture<Job> end) {
        this.table = table;
        this.id = id;
        this.end = end;
    }

    @Override
    public void changed(long revision, List<RowEvent> events) {
        completeIfFinished(
                events.get(events.size() - 1).row().flatMap(JobTable::version).map(VersionedJob::job));
    }

    /** The watch has missed changes, so the row has to be read. */
    @Override
    public void compacted(long after, long to) {
        failWith(table.job(id).thenAccept(this::completeIfFinished));
    }

    /** Fails the job's future if the given step fails, because nothing else might ever complete that future. */
    void failWith(CompletableFuture<?> step) {
        step.handle((value, error) -> error != null && end.completeExceptionally(error));
    }

    /**
     * Completes the future if the job has finished. If the job has been removed, its result is no longer known, so the
     * future fails.
     */
    void completeIfFinished(Optional<Job> now) {
        if (now.isEmpty()) {
            end.completeExceptionally(JobTable.missing(id));
        } else if (now.get().state().isFinal()) {
            end.complete(now.get());
        }
    }
}
