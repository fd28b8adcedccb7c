package org.consort.shell;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.felix.service.command.CommandSession;
import org.consort.scheduler.Job;
import org.consort.scheduler.Job.Attempt;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.spi.NameSuggestions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The command {@code consort:job}: the jobs of a group. */
@Component(
        service = JobCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=consort", "osgi.command.function=job"})
public final class JobCommands {

    static final String USAGE =
            "consort:job submit COMMAND [ARGUMENT ...]|list|history|show ID|output ID|wait ID|cancel ID"
                    + " [--group GROUP] [--wait SECONDS] [--json] [--watch] " + JobOrder.USAGE;
    private static final List<String> VERBS = List.of("submit", "list", "history", "show", "output", "wait", "cancel");
    private static final int WAIT_SECONDS = 30;

    private final Map<String, Scheduler> schedulers = new ConcurrentSkipListMap<>();

    /** Called by Declarative Services. */
    @Activate
    public JobCommands() {}

    /** Adds the scheduler of a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addScheduler(Scheduler scheduler, Map<String, Object> properties) {
        schedulers.put(String.valueOf(properties.get("consort.group")), scheduler);
    }

    /** Removes a scheduler. */
    public void removeScheduler(Scheduler scheduler) {
        schedulers.values().remove(scheduler);
    }

    /** Submits, shows and cancels jobs. */
    public void job(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(USAGE, given);
        List<String> words = arguments.words(Integer.MAX_VALUE);
        String verb = words.isEmpty() ? "list" : words.get(0);
        Asked asked = new Asked(session, arguments, words, scheduler(arguments));
        try {
            switch (verb) {
                case "submit" -> asked.submit();
                case "list" -> asked.list(job -> !job.state().isFinal());
                case "history" -> asked.list(job -> job.state().isFinal());
                case "show" -> asked.show();
                case "output" -> asked.output();
                case "wait" -> asked.await();
                case "cancel" -> asked.print(List.of(asked.answer(asked.scheduler.cancel(asked.id()))));
                default ->
                    throw arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                            + NameSuggestions.to(verb, VERBS).get(0));
            }
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    private Scheduler scheduler(Arguments arguments) {
        if (schedulers.isEmpty()) {
            throw new CommandFailure(
                    "no scheduler on this node: to add one, create etc/org.consort.scheduler-NAME.cfg with 'group = GROUP'."
                            + " It is available while this node is in the group");
        }
        String only = schedulers.size() == 1 ? schedulers.keySet().iterator().next() : "";
        String group = arguments.option("--group", only);
        Scheduler found = schedulers.get(group);
        if (found == null) {
            throw new CommandFailure("specify a group with --group GROUP: " + String.join(", ", schedulers.keySet()));
        }
        return found;
    }

    /** A command and the scheduler that it is for. */
    private record Asked(CommandSession session, Arguments arguments, List<String> words, Scheduler scheduler) {

        String id() {
            if (words.size() != 2) {
                throw arguments.wrong("'" + words.get(0) + "' requires exactly one job id");
            }
            return words.get(1);
        }

        void submit() throws InterruptedException {
            JobSpec spec = new JobOrder(arguments).spec(words.subList(1, words.size()));
            try {
                print(List.of(answer(scheduler.submit(spec))));
            } catch (CommandFailure e) {
                String again = "; to retry safely, repeat the command with --id " + spec.id()
                        + ": the job is submitted only once";
                throw new CommandFailure(arguments.has("--id") ? e.text() : e.text() + again);
            }
        }

        void list(Predicate<Job> wanted) throws InterruptedException {
            print(answer(scheduler.jobs()).stream().filter(wanted).toList());
        }

        void await() throws InterruptedException {
            Job job = answer(scheduler.finished(id()));
            print(List.of(job));
            if (job.state() != Job.State.SUCCEEDED) {
                throw new CommandFailure("job '" + job.id() + "' is " + job.state());
            }
        }

        void output() throws InterruptedException {
            JobOutput output = answer(scheduler.output(id()))
                    .orElseThrow(() -> new CommandFailure("the output of job '" + id()
                            + "' is not available: the job is still running on another member, or has expired"));
            session.getConsole().print(output.text());
        }

        void show() throws InterruptedException {
            Job job = answer(scheduler.job(id()))
                    .orElseThrow(() -> new CommandFailure("job '" + id() + "' does not exist or has expired"));
            TextTable table = new TextTable("name", "value")
                    .row("id", job.id())
                    .row("state", job.state())
                    .row("why", why(job))
                    .row("command", String.join(" ", job.spec().command()))
                    .row("submitted", job.submitted())
                    .row("place", job.index())
                    .row(
                            "attempts",
                            JobCommands.attempts(job) + " of " + job.spec().attempts())
                    .row("after", String.join(" ", job.spec().after()));
            job.attempt()
                    .ifPresent(last -> table.row("member", last.member())
                            .row("token", last.token())
                            .row("started", last.started()));
            job.ended().ifPresent(ended -> table.row("ended", ended));
            job.exitCode().ifPresent(code -> table.row("exit", code));
            table.print(session.getConsole(), arguments.has("--json"));
        }

        void print(List<Job> jobs) {
            TextTable table = new TextTable("id", "state", "exit", "member", "attempts", "submitted", "command", "why");
            for (Job job : jobs) {
                table.row(
                        job.id(),
                        job.state(),
                        text(job.exitCode()),
                        job.attempt().map(last -> last.member().name()).orElse("-"),
                        JobCommands.attempts(job),
                        job.submitted(),
                        shortened(String.join(" ", job.spec().command())),
                        why(job));
            }
            table.print(session.getConsole(), arguments.has("--json"));
        }

        private String shortened(String command) {
            return arguments.has("--json") || command.length() <= 40 ? command : command.substring(0, 39) + "…";
        }

        <T> T answer(CompletableFuture<T> future) throws InterruptedException {
            int seconds = arguments.number("--wait", WAIT_SECONDS);
            try {
                return future.get(seconds, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                throw new CommandFailure("no answer within " + seconds + " s; --wait SECONDS waits longer");
            } catch (ExecutionException e) {
                Throwable why = e.getCause() == null ? e : e.getCause();
                throw new CommandFailure(String.valueOf(why.getMessage()));
            }
        }
    }

    private static int attempts(Job job) {
        return job.attempt().map(Attempt::number).orElse(0);
    }

    private static String text(OptionalInt exitCode) {
        return exitCode.isPresent() ? String.valueOf(exitCode.getAsInt()) : "-";
    }

    private static String why(Job job) {
        return job.detail().isEmpty() ? "-" : job.detail();
    }
}
