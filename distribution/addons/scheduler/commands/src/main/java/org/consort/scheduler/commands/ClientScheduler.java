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
 * The scheduler as one client may use it. Throws a {@link Problem} if the client may not. Handlers have no other way to
 * the scheduler.
 */
final class ClientScheduler implements Scheduler {

    /** Why jobs, and everything that they consist of, require a token. */
    private static final String COMMANDS = "jobs run commands as the container's user";

    private final ApiRequest request;
    private final Scheduler scheduler;

    /** @param schedulers of this node, by the names of their groups */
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

    /** Also tells a client whether it may submit, before it uploads anything. */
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

    /** Jobs run as the container's user too, so that is not enough to read files. */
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
