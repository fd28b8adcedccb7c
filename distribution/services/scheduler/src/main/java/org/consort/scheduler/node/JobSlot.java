package org.consort.scheduler.node;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.ExitStatus;
import org.consort.scheduler.process.ProcessTree;

/** A slot of this member, occupied by a job from the request for it until its result is in the table. Not thread-safe. */
final class JobSlot {

    private Optional<CommandProcess> run = Optional.empty();
    private Optional<ExitStatus> status = Optional.empty();

    /**
     * Starts the command.
     *
     * @param thread on which this slot is used
     * @return completes on that thread when the command and all its processes have ended
     */
    CompletableFuture<Void> begin(Job job, ProcessTree tree, Executor thread) {
        String attempt = String.valueOf(job.attempt().orElseThrow().token());
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        try {
            run = Optional.of(CommandProcess.begin(job, tree.of(job.id()).of(attempt), ended));
        } catch (IOException e) {
            ended.complete(ExitStatus.because("could not be started: " + e.getMessage()));
        }
        return ended.exceptionally(error -> ExitStatus.because("could not be monitored: " + error))
                .thenAcceptAsync(how -> status = Optional.of(how), thread);
    }

    void cancel() {
        run.ifPresent(running -> running.end("cancelled"));
    }

    /** The exit status; empty while the command or any of its processes is running. */
    Optional<ExitStatus> status() {
        return status;
    }

    Optional<JobOutput> output() {
        return run.map(CommandProcess::output);
    }
}
