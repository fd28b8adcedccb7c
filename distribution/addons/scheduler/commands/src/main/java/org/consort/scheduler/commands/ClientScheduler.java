package org.consort.scheduler.commands;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.commands.ApiRequest;
import org.consort.commands.Problem;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;

/**
 * Wraps the scheduler with the permission checks for one client, and throws a {@link Problem} if the client lacks
 * permission. Request handlers must access the scheduler only through this wrapper.
 */
final class ClientScheduler implements Scheduler {

    /** The explanation, used in error messages, of why requests for jobs and their contents require a token. */
    private static final String COMMANDS = "jobs run commands as the container's user";

    private final ApiRequest request;
    private final Scheduler scheduler;

    /**
     * Checks that the client may see jobs, and finds the scheduler of the request's group.
     *
     * @param schedulers this node's schedulers, by the names of their groups
     */
    ClientScheduler(ApiRequest request, Map<String, Scheduler> schedulers) {
        if (!request.caller().isOwn()) {
            request.requireToken(COMMANDS + ", and these and their output can contain secrets");
        }
        this.request = request;
        String group = request.group().name();
        Scheduler found = schedulers.get(group);
        if (found == null) {
            throw new Problem(
                    Problem.NOT_FOUND,
                    "no-scheduler",
                    "this node has no job scheduler for group '" + group
                            + "': to add one, create etc/org.consort.scheduler-" + group + ".cfg with 'group = " + group
                            + "' (and 'slots = 0' to run no jobs here). It is available while the node is in the group");
        }
        this.scheduler = found;
    }

    @Override
    public CompletableFuture<Job> submit(JobSpec spec) {
        request.requireToken(COMMANDS);
        return scheduler.submit(spec);
    }

    @Override
    public CompletableFuture<Job> submit(JobSpec spec, InputStream input) {
        request.requireToken(COMMANDS);
        return scheduler.submit(spec, input);
    }

    /**
     * Requires the same permission as a submission, so that a client can find out whether it may submit before it
     * uploads anything.
     */
    @Override
    public long inputLimitBytes() {
        request.requireToken(COMMANDS);
        return scheduler.inputLimitBytes();
    }

    @Override
    public CompletableFuture<Void> fetch(String id, String sha256, OutputStream out) {
        checkFetch();
        return scheduler.fetch(id, sha256, out);
    }

    /**
     * Checks that the client may download a job's files. This always requires a token. Running as the container's user
     * is not enough, because jobs run as that user too.
     */
    void checkFetch() {
        request.requireToken("the files of a job can contain secrets");
    }

    @Override
    public CompletableFuture<Job> cancel(String id) {
        request.requireToken(COMMANDS);
        return scheduler.cancel(id);
    }

    @Override
    public CompletableFuture<Job> finished(String id) {
        return scheduler.finished(id);
    }

    @Override
    public CompletableFuture<Optional<Job>> job(String id) {
        return scheduler.job(id);
    }

    @Override
    public CompletableFuture<List<Job>> jobs() {
        return scheduler.jobs();
    }

    @Override
    public CompletableFuture<Optional<JobOutput>> output(String id) {
        return scheduler.output(id);
    }
}
