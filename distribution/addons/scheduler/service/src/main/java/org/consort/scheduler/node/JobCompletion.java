package org.consort.scheduler.node;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.database.RowEvent;
import org.consort.database.WatchListener;
import org.consort.scheduler.Job;

/** Completes a future when a job has finished. Watches the job's row. */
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

    /** If the step fails, so does the future: nothing else may ever complete it. */
    void failWith(CompletableFuture<?> step) {
        step.handle((value, error) -> error != null && end.completeExceptionally(error));
    }

    /** Checks the current state of the job. If it was forgotten, its result is no longer known. */
    void completeIfFinished(Optional<Job> now) {
        if (now.isEmpty()) {
            end.completeExceptionally(JobTable.missing(id));
        } else if (now.get().state().isFinal()) {
            end.complete(now.get());
        }
    }
}
