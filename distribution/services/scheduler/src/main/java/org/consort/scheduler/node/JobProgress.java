package org.consort.scheduler.node;

import java.util.List;
import java.util.Optional;
import org.consort.Group;
import org.consort.Member;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.spi.MalformedException;

/** What the tables of checkpoints and offers say about a job, in this member's replica. Thread-safe. */
record JobProgress(Group group, JobTable table) {

    /** What a queued job lacks, other than free slots and the jobs that it depends on. */
    Optional<String> obstacle(Job job) {
        JobSpec spec = job.spec();
        Optional<String> slots = spec.ranks() == 1 ? Optional.empty() : offers().obstacle(spec, group::isOperator);
        if (slots.isPresent() || spec.checkpoint().isEmpty()) {
            return slots;
        }
        try {
            return table.checkpoints().known(job.id()).obstacle(offers().members());
        } catch (MalformedException e) {
            return Optional.of(unreadable(e));
        }
    }

    /** Adds the checkpoints to a job, and what it waits for or has resumed from. */
    Job describe(Job job) {
        String note = job.state() == Job.State.QUEUED ? obstacle(job).orElse("") : "";
        List<Job.Checkpoint> checkpoints = List.of();
        if (job.spec().checkpoint().isPresent()) {
            try {
                CheckpointRow row = table.checkpoints().known(job.id());
                checkpoints = row.committed().stream().map(this::describe).toList();
                note = JobLifecycle.isRunning(job, row.token()) ? row.note() : note;
            } catch (MalformedException e) {
                note = unreadable(e);
            }
        }
        return new Job(
                job.spec(),
                job.index(),
                job.state(),
                job.attempt(),
                job.submitted(),
                job.ended(),
                job.exitCode(),
                JobLifecycle.join(job.detail(), note),
                checkpoints);
    }

    private Job.Checkpoint describe(Manifest checkpoint) {
        List<String> holders = checkpoint.holdersAmong(offers().members()).stream()
                .map(Member::name)
                .sorted()
                .toList();
        return new Job.Checkpoint(
                checkpoint.name(), checkpoint.attempt(), checkpoint.bytes(), checkpoint.written(), holders);
    }

    private Offers offers() {
        return table.offers().in(group.view());
    }

    private static String unreadable(MalformedException e) {
        return "its row in " + CheckpointTable.NAME + " can't be read: " + e.getMessage();
    }
}
