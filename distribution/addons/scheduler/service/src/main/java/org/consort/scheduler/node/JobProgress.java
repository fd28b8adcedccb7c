package org.consort.scheduler.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.scheduler.Job;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.spi.MalformedException;

/**
 * Derives information about a job's progress from the tables of archives and offers in this member's replica.
 * Thread-safe.
 */
record JobProgress(Group group, JobTable table) {

    /** Returns the requirements that a member must meet to run the job. */
    Needs needs(Job job) {
        return Needs.of(job.spec(), table.checkpoints().knownOrEmpty(job.id()));
    }

    /**
     * Returns what prevents a queued job from starting, if anything, other than a lack of free slots and the jobs that
     * it depends on.
     */
    Optional<String> obstacle(Job job, Offers offers) {
        try {
            return obstacle(job, table.checkpoints().known(job.id()), offers);
        } catch (MalformedException e) {
            return Optional.of(unreadable(e));
        }
    }

    private Optional<String> obstacle(Job job, CheckpointRow row, Offers offers) {
        return offers.obstacle(job.spec(), Needs.of(job.spec(), row), group.spi()::isOperator)
                .or(() -> row.obstacle(offers.members(), JobLifecycle.usedAttempts(job) + 1));
    }

    /**
     * Returns the reason why this node holds a job back as untrusted; empty if the job and its files have valid
     * signatures.
     */
    Optional<String> hold(Job job) {
        String why = " not signed with any of this node's secrets, and a stranger may have written ";
        if (!table.signatures().trusts(job.spec())) {
            return Optional.of("held: it is" + why + "it. If the job is yours, submit it again with the same id");
        }
        return table.checkpoints().knownOrEmpty(job.id()).committed().stream().allMatch(table.signatures()::trusts)
                ? Optional.empty()
                : Optional.of("held: its files are" + why + "them. Cancel the job, and submit it with a new id");
    }

    /**
     * Returns the job with its archives added, and with a detail that says what it waits for or which checkpoint it has
     * resumed from.
     */
    Job describe(Job job) {
        return describe(job, offers());
    }

    Job describe(Job job, Offers offers) {
        String note = "";
        List<Job.Archive> archives = List.of();
        try {
            CheckpointRow row = table.checkpoints().known(job.id());
            archives =
                    row.committed().stream().map(each -> describe(each, offers)).toList();
            if (job.state() == Job.State.QUEUED) {
                // Report missing signatures only in a protected group. In an unprotected group, a member either runs no
                // jobs or requires no signatures.
                note = hold(job)
                        .filter(any -> group.admin().security().isProtected())
                        .orElseGet(() -> JobLifecycle.join(
                                obstacle(job, row, offers).orElse(""), offers.declines(Needs.of(job.spec(), row))));
            } else if (job.state() == Job.State.RUNNING) {
                Job.Attempt attempt = job.attempt().orElseThrow();
                note = JobLifecycle.join(
                        offers.delays(attempt.slots().keySet().stream().map(MemberId::name)),
                        attempt.token() == row.token() ? row.note() : "");
            }
        } catch (MalformedException e) {
            note = unreadable(e);
        }
        return JobLifecycle.described(
                job, note.contains(job.detail()) ? note : JobLifecycle.join(job.detail(), note), archives);
    }

    private static Job.Archive describe(Manifest each, Offers offers) {
        List<String> holders = each.holdersAmong(offers.members()).stream()
                .map(Member::name)
                .sorted()
                .toList();
        return new Job.Archive(
                each.kind(),
                each.name(),
                each.attempt(),
                each.bytes(),
                each.archive().sha256(),
                each.written(),
                holders);
    }

    /** Returns the time since the last checkpoint of a running job, or since the job's start if that is later. */
    double checkpointAgeSeconds(Job job) {
        Instant since = job.attempt().orElseThrow().started();
        try {
            for (Manifest archive : table.checkpoints().knownOrEmpty(job.id()).committed()) {
                since = archive.written().isAfter(since) ? archive.written() : since;
            }
        } catch (NotExecutedException isRejoining) {
            // This member is rejoining and cannot read the checkpoints, so fall back to the start time.
        }
        return Duration.between(since, Instant.now()).toMillis() / 1000.0;
    }

    Offers offers() {
        return table.offers().in(group.view());
    }

    private static String unreadable(MalformedException e) {
        return "its row in " + CheckpointTable.NAME + " can't be read: " + e.getMessage();
    }
}
