package org.consort.scheduler.node;

import java.time.Duration;
import java.time.LocalDate;
import java.util.concurrent.CompletableFuture;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;

/** Makes a report each night, on any member that is available. */
record Nightly(Scheduler scheduler) {

    CompletableFuture<Job> report(LocalDate day) {
        JobSpec count = JobSpec.of("wc", "-l", "/etc/hosts")
                .id("count-" + day)
                .limits(JobLimits.NONE.time(Duration.ofMinutes(10)))
                .attempts(3);
        JobSpec send = JobSpec.shell("echo $WHAT is counted")
                .id("send-" + day)
                .environment("WHAT", day.toString())
                .after(count.id());
        return scheduler
                .submit(count)
                .thenCompose(counted -> scheduler.submit(send))
                .thenCompose(sent -> scheduler.finished(send.id()));
    }
}
