package org.consort.scheduler.commands;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Endpoint;
import org.consort.commands.Json;
import org.consort.commands.JsonFields;
import org.consort.commands.Problem;
import org.consort.commands.ProgressResponse;
import org.consort.commands.Refusals;
import org.consort.commands.Route;
import org.consort.commands.StreamedBody;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.SchedulerError;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Handles the commands and HTTP requests for the jobs of a group's scheduler. A job is a command that runs at the
 * group's members.
 */
final class JobHandlers {

    private static final Logger LOG = PlainTextLogger.of(JobHandlers.class);
    private static final String JOBS = "/v1/groups/{group}/jobs";
    private static final String JOB = JOBS + "/{job}";
    private static final String INPUT = "/v1/groups/{group}/job-input";
    private static final int MAX_SPEC_BYTES = 256 << 10;
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    /**
     * Limits the number of concurrent uploads and downloads, because each one occupies a server thread for its whole
     * duration.
     */
    private static final Semaphore TRANSFERS = new Semaphore(8);

    private static final int LONGEST_CHARACTER = 4;

    private final Map<String, Scheduler> schedulers;

    /**
     * Creates the handlers.
     *
     * @param schedulers a live view of this node's schedulers, by the names of their groups
     */
    JobHandlers(Map<String, Scheduler> schedulers) {
        this.schedulers = schedulers;
    }

    static List<Command> commands() {
        String columns = "job=id state exit=exitCode member attempt submitted command why";
        return List.of(
                new Command(
                                "job list [--limit N]",
                                "List queued and running jobs, 100 by default",
                                "GET ~/jobs?limit={--limit}")
                        .prints("jobs: " + columns),
                new Command("job history [--limit N]", "List finished jobs", "GET ~/jobs?finished=true&limit={--limit}")
                        .prints("jobs: " + columns),
                new Command(
                                "job submit COMMAND... [--id ID] [--input PATH] [--in DIRECTORY] [--env KEY=VALUE]... [--time DURATION] [--cpu DURATION]"
                                        + " [--memory SIZE] [--keep SIZE] [--member NAME] [--having KEY=VALUE]... [--after JOB]... [--attempts N]"
                                        + " [--ranks N] [--checkpoint PATTERN] [--copies N]",
                                "Run a program with arguments; a single argument is a line for /bin/sh",
                                "POST ~/jobs")
                        .before(JobHandlers::prepareSubmission)
                        .sends(
                                "{'command': 'COMMAND', 'shell': 'LINE', 'id': '--id', 'directory': '--in', 'environment': '--env',"
                                        + " 'timeMillis': '--time', 'cpuSeconds': '--cpu', 'memoryBytes': '--memory', 'outputBytes': '--keep',"
                                        + " 'member': '--member', 'having': '--having', 'after': '--after', 'attempts': '--attempts',"
                                        + " 'ranks': '--ranks', 'checkpoint': '--checkpoint', 'copies': '--copies'}")
                        .sentBy(JobTransfers::submit)
                        .prints(columns)
                        .example("--input data --time 10m 'sort names >sorted'"),
                new Command(
                                "job show JOB [--wait DURATION]",
                                "Show a job, its checkpoints and its result",
                                "GET ~/jobs/{JOB}?waitMillis={--wait}")
                        .prints(columns + "; place attempts ranks slots after token started ended"
                                + "; checkpoints: checkpoint=name attempt bytes written copies=holders"
                                + "; files: files=name bytes written copies=holders"),
                new Command(
                                "job wait JOB [--wait DURATION]",
                                "Wait for a job, and fail unless it succeeds",
                                "GET ~/jobs/{JOB}?waitMillis={--wait}")
                        .before(arguments -> arguments.putIfAbsent("--wait", 30_000L))
                        .prints(columns)
                        .succeedsIf("state", "SUCCEEDED"),
                new Command("job output JOB", "Print a job's output", "GET ~/jobs/{JOB}/output")
                        .prints("= text|base64"),
                new Command(
                                "job fetch JOB [DIRECTORY] [--checkpoint]",
                                "Download a job's result, or else its last checkpoint, into a new directory, by default ./JOB",
                                "GET ~/jobs/{JOB}")
                        .sentBy(JobTransfers::fetch)
                        .prints("job state files=name bytes directory"),
                new Command(
                                "job cancel JOB",
                                "Cancel a job, and delete its files, even if it has finished",
                                "POST ~/jobs/{JOB}/cancel")
                        .prints(columns));
    }

    /** Returns the routes. All of them require the operator role, even the read-only ones. */
    List<Route> routes() {
        return List.of(
                Route.of("GET", JOBS, this::list).query("finished", "limit"),
                Route.of("POST", JOBS, this::submit).fields(JobOrder.FIELDS),
                Route.of("GET", JOB, this::show).query("waitMillis"),
                Route.of("GET", JOB + "/output", this::output),
                Route.of("GET", JOB + "/archives/{sha256}", this::archive).load(Route.Load.UPLOAD),
                Route.of(
                        "GET",
                        INPUT,
                        request -> ApiResponse.of(
                                Map.of("limitBytes", new ClientScheduler(request, schedulers).inputLimitBytes()))),
                Route.of("POST", INPUT, this::submitWithInput).query("progress").load(Route.Load.UPLOAD),
                Route.of("POST", JOB + "/cancel", this::cancel));
    }

    private ApiResponse list(ApiRequest request) throws InterruptedException {
        boolean finished = request.choice("finished", List.of("false", "true")).equals("true");
        int limit = request.limit();
        List<Job> jobs = answer(request, new ClientScheduler(request, schedulers).jobs()).stream()
                .filter(job -> job.state().isFinal() == finished)
                .toList();
        // If the list exceeds the limit, show the most recent finished jobs, or the unfinished jobs that run next.
        long skipped = finished ? Math.max(0, jobs.size() - limit) : 0;
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("count", jobs.size());
        facts.put(
                "jobs",
                jobs.stream().skip(skipped).limit(limit).map(JobHandlers::facts).toList());
        return ApiResponse.of(facts);
    }

    private static void prepareSubmission(Map<String, Object> arguments) {
        if (arguments.get("COMMAND") instanceof List<?> words && words.size() == 1) {
            arguments.remove("COMMAND");
            arguments.put("LINE", words.get(0));
        }
        if (arguments.get("--cpu") instanceof Long millis) {
            if (millis % 1000 != 0) {
                throw new IllegalArgumentException("--cpu must be a whole number of seconds");
            }
            arguments.put("--cpu", millis / 1000);
        }
    }

    private ApiResponse submit(ApiRequest request) throws InterruptedException {
        ClientScheduler scheduler = new ClientScheduler(request, schedulers);
        JobSpec spec = request.call(() -> JobOrder.spec(request.fields()));
        try {
            return ApiResponse.of(facts(answer(request, scheduler.submit(spec))));
        } catch (Problem e) {
            throw withAdvice(e, spec);
        }
    }

    private static Problem withAdvice(Problem problem, JobSpec spec) {
        String advice = "; to retry safely, repeat it with the id " + spec.id() + ": the job is submitted only once";
        return problem.response().status() == Problem.UNKNOWN
                ? problem.with("detail", problem.getMessage() + advice)
                : problem;
    }

    /** Submits a job with input files. The request body is one line with the job in JSON, followed by a tar archive. */
    private ApiResponse submitWithInput(ApiRequest request) throws InterruptedException {
        ClientScheduler scheduler = new ClientScheduler(request, schedulers);
        scheduler.inputLimitBytes();
        return ProgressResponse.of(request, progress -> {
            try {
                InputStream body = request.caller().input();
                try {
                    return upload(request, scheduler, body, progress);
                } finally {
                    // Consume the rest of the body, because a client reads no response until it has sent everything.
                    body.transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                throw Problem.bad("no-body", "the request body is incomplete: " + e.getMessage());
            }
        });
    }

    private static Map<String, Object> upload(
            ApiRequest request, ClientScheduler scheduler, InputStream body, Consumer<String> progress)
            throws IOException, InterruptedException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = body.read(); next != '\n'; next = body.read()) {
            if (next < 0 || line.size() > MAX_SPEC_BYTES) {
                throw Problem.bad("no-body", "the body must be a line with the job in JSON, followed by a tar archive");
            }
            line.write(next);
        }
        JobSpec spec = request.call(() -> JobOrder.spec(
                new JsonFields("", Json.readObject(request.admitJson(line.toByteArray())), List.of(JobOrder.FIELDS))));
        request.caller().audit("job=" + spec.id());
        try {
            return facts(transfer(() -> request.call(() -> scheduler.submit(spec, body)), () -> progress.accept("")));
        } catch (Problem e) {
            throw withAdvice(e, spec);
        }
    }

    /**
     * Runs an upload or download, and waits for it without a timeout, because another thread uses the request's streams
     * until the transfer ends.
     */
    private static <T> T transfer(Supplier<CompletableFuture<T>> start, Runnable heartbeat)
            throws InterruptedException {
        if (!TRANSFERS.tryAcquire()) {
            throw busy();
        }
        try {
            CompletableFuture<Supplier<T>> result = deferFailure(start.get());
            while (!Blocking.await(result, HEARTBEAT.toNanos())) {
                heartbeat.run();
            }
            return Blocking.join(result).get();
        } finally {
            TRANSFERS.release();
        }
    }

    private static Problem busy() {
        return new Problem(
                        Problem.UNAVAILABLE, "busy", "this node is transferring the files of too many jobs: try again")
                .later();
    }

    private ApiResponse archive(ApiRequest request) throws InterruptedException {
        ClientScheduler scheduler = new ClientScheduler(request, schedulers);
        scheduler.checkFetch();
        String id = id(request);
        Job.Archive archive = answer(request, scheduler.job(id)).orElseThrow(() -> none(id)).archives().stream()
                .filter(each -> each.sha256().equals(request.variable("sha256")))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "no-archive",
                        "job '" + id + "' has no such archive; a later one may have replaced it"));
        if (archive.holders().isEmpty()) {
            throw new Problem(
                            Problem.UNAVAILABLE,
                            "no-archive",
                            "no running member has the " + archive.name() + " of job '" + id
                                    + "': start the members that are missing")
                    .later();
        } else if (TRANSFERS.availablePermits() == 0) {
            throw busy();
        }
        StreamedBody body = out -> {
            try {
                transfer(() -> scheduler.fetch(id, archive.sha256(), out), () -> {});
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Problem e) {
                // Only log the failure. The client detects it because the body is shorter than its Content-Length.
                LOG.warn("job={} a download has failed: {}", id, e.getMessage());
            }
        };
        return new ApiResponse(
                Endpoint.OK, "application/x-tar", body, Map.of("Content-Length", String.valueOf(archive.bytes())));
    }

    private ApiResponse show(ApiRequest request) throws InterruptedException {
        ClientScheduler scheduler = new ClientScheduler(request, schedulers);
        String id = id(request);
        Optional<Duration> wait = request.query().number("waitMillis").map(Duration::ofMillis);
        if (wait.isEmpty()) {
            return ApiResponse.of(facts(answer(request, scheduler.job(id)).orElseThrow(() -> none(id))));
        }
        CompletableFuture<Job> end = scheduler.finished(id);
        CompletableFuture<ApiResponse> response = deferFailure(end)
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), request.within(wait).toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(finished -> {
                    end.cancel(false);
                    return finished.isPresent()
                            ? CompletableFuture.completedFuture(finished.get())
                            : request.inTime(
                                    deferFailure(scheduler.job(id).thenApply(job -> job.orElseThrow(() -> none(id)))));
                })
                .thenApply(job -> ApiResponse.of(facts(job.get())));
        return ApiResponse.later(response, () -> end.cancel(false));
    }

    private static String id(ApiRequest request) {
        return request.call(() -> JobSpec.checkId(request.variable("job")));
    }

    private static Problem none(String id) {
        return refused(
                new RejectedException(SchedulerError.NO_SUCH_JOB, "job '" + id + "' does not exist or has expired"));
    }

    private ApiResponse output(ApiRequest request) throws InterruptedException {
        String id = id(request);
        ClientScheduler scheduler = new ClientScheduler(request, schedulers);
        Optional<JobOutput> output = answer(request, scheduler.output(id));
        if (output.isEmpty()) {
            Job job = answer(request, scheduler.job(id)).orElseThrow(() -> none(id));
            throw new Problem(
                    Problem.NOT_FOUND,
                    "no-output",
                    "the output of job '" + id + "' is not available on this node: the job is " + job.state()
                            + ". Until a job finishes, only the member that runs it has its output");
        }
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("totalBytes", output.get().total());
        Json.putBytes(facts, wholeCharacters(output.get()));
        return ApiResponse.of(facts);
    }

    /**
     * Returns the output without a partial UTF-8 character at its start. Only the end of the output is kept, so it may
     * begin in the middle of a character.
     */
    private static ByteBuffer wholeCharacters(JobOutput output) {
        ByteBuffer tail = output.tail();
        if (output.total() > tail.remaining()) {
            for (int i = 1; i < LONGEST_CHARACTER && tail.hasRemaining() && isInside(tail.get(tail.position())); i++) {
                tail.get();
            }
        }
        return tail;
    }

    private static boolean isInside(byte ofCharacter) {
        return (ofCharacter & 0xc0) == 0x80;
    }

    private ApiResponse cancel(ApiRequest request) throws InterruptedException {
        return ApiResponse.of(facts(answer(request, new ClientScheduler(request, schedulers).cancel(id(request)))));
    }

    private static Map<String, Object> facts(Job job) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("id", job.id());
        facts.put("state", job.state());
        facts.put("why", job.detail());
        facts.put("command", job.spec().command());
        facts.put("place", job.index());
        facts.put("submitted", job.submitted());
        facts.put("attempts", job.spec().attempts());
        facts.put("after", job.spec().after());
        facts.put("ranks", job.spec().ranks());
        job.spec().checkpoint().ifPresent(policy -> {
            facts.put("checkpoint", policy.pattern());
            facts.put("copies", policy.copies());
            facts.put(
                    "checkpoints",
                    job.archives(Job.Archive.Kind.CHECKPOINT).stream()
                            .map(JobHandlers::facts)
                            .toList());
        });
        facts.put(
                "files",
                job.archives().stream()
                        .filter(each -> each.kind() != Job.Archive.Kind.CHECKPOINT)
                        .map(JobHandlers::facts)
                        .toList());
        job.attempt().ifPresent(last -> {
            Map<String, Integer> slots = new LinkedHashMap<>();
            last.slots().forEach((member, count) -> slots.put(member.name(), count));
            facts.put("slots", slots);
            facts.put("member", last.member().name());
            facts.put("attempt", last.number());
            facts.put("token", last.token());
            facts.put("started", last.started());
        });
        job.ended().ifPresent(ended -> facts.put("ended", ended));
        job.exitCode().ifPresent(code -> facts.put("exitCode", code));
        return facts;
    }

    private static Map<String, Object> facts(Job.Archive archive) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", archive.name());
        facts.put("attempt", archive.attempt());
        facts.put("bytes", archive.bytes());
        facts.put("sha256", archive.sha256());
        facts.put("written", archive.written());
        facts.put("holders", archive.holders());
        return facts;
    }

    private static <T> T answer(ApiRequest request, CompletableFuture<T> future) throws InterruptedException {
        return request.await(deferFailure(future))
                .orElseThrow(() -> Refusals.late(request))
                .get();
    }

    /**
     * Returns a future that always succeeds, with a supplier that either returns the given future's value or throws its
     * failure as a {@code Problem}.
     */
    private static <T> CompletableFuture<Supplier<T>> deferFailure(CompletableFuture<T> future) {
        return future.<Supplier<T>>thenApply(value -> () -> value).exceptionally(failure -> () -> {
            throw refused(
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
        });
    }

    private static Problem refused(Throwable failure) {
        if (failure instanceof Problem || failure instanceof CancellationException) {
            return Problem.of(failure);
        }
        if (!(failure instanceof ConsortException no)) {
            throw new IllegalStateException("the scheduler failed: " + failure, failure);
        }
        if (no instanceof OutcomeUnknownException) {
            return Refusals.unknown(no.detail());
        }
        if (no instanceof NotExecutedException permanent && permanent.reason() == Outcome.Reason.REFUSED) {
            return Refusals.rejected(permanent.reason(), no.detail());
        }
        String reason =
                no instanceof RejectedException rejected ? rejected.errorCode().name() : "UNAVAILABLE";
        if (no instanceof NotExecutedException || no.outcome().isRejected(SchedulerError.FULL)) {
            return new Problem(Problem.UNAVAILABLE, "rejected", "not executed: " + no.detail())
                    .with("outcome", "rejected")
                    .with("reason", reason)
                    .later();
        }
        return Refusals.refused(reason, no.detail());
    }
}
