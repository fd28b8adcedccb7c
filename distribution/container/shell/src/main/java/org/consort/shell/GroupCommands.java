package org.consort.shell;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.CommandSession;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.VersionLevel;
import org.consort.feature.FeatureReader;
import org.consort.spi.NameSuggestions;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The commands of scope {@code consort}: {@code group}, {@code submit}, {@code stack}, {@code versions} and {@code status}. */
@Component(
        service = GroupCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {
            "osgi.command.scope=consort",
            "osgi.command.function=group",
            "osgi.command.function=submit",
            "osgi.command.function=backup",
            "osgi.command.function=stack",
            "osgi.command.function=versions",
            "osgi.command.function=status",
            "osgi.command.function=help"
        })
public final class GroupCommands {

    static final String GROUP_USAGE = "consort:group list|view|members|history [GROUP] [--last N] [--json] [--watch]";
    static final String SUBMIT_USAGE =
            "consort:submit [GROUP] TEXT [--level broadcast|reliable|atomic] [--wait SECONDS] [--json]";
    static final String VERSIONS_USAGE = "consort:versions list|raise [GROUP] [--wait SECONDS] [--json]";
    static final String STATUS_USAGE = "consort:status [--wait SECONDS] [--local] [--json] [--watch]";
    private static final List<String> GROUP_VERBS = List.of("list", "view", "members", "history");

    private final GroupTracker groups = new GroupTracker();
    private final Problems problems;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable FeatureReader featureReader;

    /** Called by Declarative Services. */
    @Activate
    public GroupCommands(@Reference Problems problems) {
        this.problems = problems;
    }

    /** Adds a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.add(group);
    }

    /** Removes a group. */
    public void removeGroup(Group group) {
        groups.remove(group);
    }

    /** Shows all groups, or the view, the members or the history of changes of one. */
    public void group(CommandSession session, Object[] given) {
        Arguments arguments = new Arguments(GROUP_USAGE, given);
        List<String> words = arguments.words(2);
        String verb = words.isEmpty() ? "list" : words.get(0);
        boolean json = arguments.has("--json");
        switch (verb) {
            case "list" ->
                StatusTables.printList(
                        words.size() < 2 ? groups.all() : List.of(chosen(words, 1)), session.getConsole(), json);
            case "view" -> StatusTables.view(chosen(words, 1)).print(session.getConsole(), json);
            case "members" -> StatusTables.members(chosen(words, 1)).print(session.getConsole(), json);
            case "history" ->
                StatusTables.history(chosen(words, 1), arguments.number("--last", 20), json, session.getConsole());
            default ->
                throw arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                        + NameSuggestions.to(verb, GROUP_VERBS).get(0));
        }
    }

    /** Writes a backup to the session's output. Only {@code consort backup} calls this, and verifies what it receives. */
    public void backup(CommandSession session, Object[] given) {
        if (given.length == 0 || !"--binary".equals(String.valueOf(given[0]))) {
            throw new CommandFailure("run 'consort backup FILE' outside this shell");
        }
        Group group = given.length > 1 ? groups.named(String.valueOf(given[1])) : groups.only();
        if (Outcome.of(group.backup(session.getConsole())).join() instanceof Outcome.Failure<?> failure) {
            throw new CommandFailure(failure.detail());
        }
    }

    /** Submits a message and prints its receipt. */
    public void submit(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(SUBMIT_USAGE, given);
        List<String> words = arguments.words(2);
        if (words.isEmpty()) {
            throw arguments.wrong("no text to submit");
        }
        Group group = words.size() == 2 ? groups.named(words.get(0)) : groups.only();
        byte[] text = words.get(words.size() - 1).getBytes(StandardCharsets.UTF_8);
        Outcome<Receipt> outcome = submit(group, text, level(arguments), arguments.number("--wait", 30));
        if (outcome instanceof Outcome.Done<Receipt> acknowledged) {
            new TextTable("group", "epoch", "index")
                    .row(
                            group.name(),
                            acknowledged.receipt().epoch(),
                            acknowledged.receipt().index())
                    .print(session.getConsole(), arguments.has("--json"));
        } else if (outcome instanceof Outcome.NotExecuted<?> no) {
            throw new CommandFailure("not executed: " + no.reason() + ". " + no.detail() + ". The group is "
                    + group.state() + (group.stateDetail().isEmpty() ? "" : ": " + group.stateDetail()));
        } else if (outcome instanceof Outcome.Unknown<?> unknown) {
            throw new CommandFailure(
                    "outcome unknown, the message may or may not have been ordered: " + unknown.detail());
        }
    }

    /** Shows a group's stack with its settings and counters, or changes the stack. */
    public void stack(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(StackCommand.USAGE, given);
        List<String> words = arguments.words(StackCommand.MOST_WORDS);
        String verb = words.isEmpty() ? "show" : words.get(0);
        if (verb.equals("set")) {
            new StackCommand(arguments, groups)
                    .set(words.subList(1, words.size()))
                    .print(session.getConsole(), arguments.has("--json"));
            return;
        }
        if (verb.equals("list")) {
            problems.modules().print(session.getConsole(), arguments.has("--json"));
            return;
        }
        if (!verb.equals("show")) {
            throw arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                    + NameSuggestions.to(verb, List.of("show", "set", "list")).get(0));
        }
        Group group = chosen(arguments.words(2), 1);
        StatusTables.stack(group, problems.settingsOf(group.name()))
                .print(session.getConsole(), arguments.has("--json"));
    }

    /** Shows or raises a group's version levels. */
    public void versions(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(VERSIONS_USAGE, given);
        List<String> words = arguments.words(2);
        List<VersionLevel> levels = switch (words.isEmpty() ? "list" : words.get(0)) {
            case "list" -> chosen(words, 1).status().versions();
            case "raise" ->
                Outcomes.done(arguments, chosen(words, 1).raiseVersionLevels()).value();
            default -> throw arguments.wrong("unknown subcommand '" + words.get(0) + "'");
        };
        TextTable table = new TextTable("module", "level", "installed");
        levels.forEach(each -> table.row(each.module(), each.level(), each.installed()));
        table.print(session.getConsole(), arguments.has("--json"));
    }

    /** Reports whether the container is healthy. If it is not, fails with code 2 and the reasons. */
    public void status(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(STATUS_USAGE, given);
        arguments.words(0);
        ContainerHealth health = new ContainerHealth(groups, problems::found, () -> featureReader != null)
                .local(arguments.has("--local"))
                .await(arguments.number("--wait", 0), session.getConsole());
        health.print(session.getConsole(), arguments.has("--json"));
        if (!health.isGood()) {
            throw new CommandFailure(CommandFailure.UNHEALTHY, "");
        }
    }

    /** Lists all commands, or shows the usage of one. */
    public void help(CommandSession session, Object[] given) {
        String wanted = given.length == 0 ? "" : String.valueOf(given[0]).replaceFirst("^consort:", "");
        if (wanted.isEmpty()) {
            session.getConsole().print(CommandHelp.OVERVIEW);
            return;
        }
        session.getConsole()
                .println(CommandHelp.of(wanted)
                        .orElseThrow(() -> new CommandFailure("'" + wanted
                                + "' is not a Consort command; for other commands, try: felix:help " + wanted)));
    }

    private Group chosen(List<String> words, int at) {
        return words.size() > at ? groups.named(words.get(at)) : groups.only();
    }

    private static Delivery level(Arguments arguments) {
        String level = arguments.option("--level", "atomic");
        try {
            return Delivery.valueOf(level.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw arguments.wrong("unknown delivery level '" + level + "'");
        }
    }

    private static Outcome<Receipt> submit(Group group, byte[] text, Delivery level, int seconds)
            throws InterruptedException {
        try {
            return Outcome.of(group.submit(ByteBuffer.wrap(text), level)).get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            return new Outcome.Unknown<>(
                    "no answer within " + seconds + " s; the group is " + group.state() + ". " + group.stateDetail()
                            + ". The message may still be ordered: resubmit it only if a duplicate is harmless");
        } catch (ExecutionException e) {
            throw new IllegalStateException("a submission failed unexpectedly: " + e.getCause(), e);
        }
    }
}
