package org.consort.shell;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;

/** The command {@code stack set}: parses its arguments and reports the outcome of the change. */
final class StackCommand {

    static final String USAGE =
            "consort:stack show [GROUP] [--json] | list [--json] | set [GROUP] PROTOCOL [KEY=VALUE ...] [--transport NAME]"
                    + " [--security LEVEL] [--wait SECONDS] [--force] [--insist] [--yes] [--json] [--watch]";

    private static final String EXPLAINED = """
            --force is for a group whose protocol can no longer order messages, because too many members are gone or the protocol has a bug.
            Every reachable member reports its log. The member with the longest log continues alone, on a new line.
            All others rejoin it, including those that return later, and save entries that only they had in a divergence file.
            Entries that only unreachable members had are lost, even if they were acknowledged. If those members are still running as a group,
            everything that they order until they reconnect is lost too. Bring them back instead if you can.
            --force is refused while the protocol still orders messages, unless you add --insist.""";

    static final int MOST_WORDS = 64;

    private final Arguments arguments;
    private final GroupTracker groups;

    StackCommand(Arguments arguments, GroupTracker groups) {
        this.arguments = arguments;
        this.groups = groups;
    }

    /** Proposes the change, and waits for the outcome. */
    TextTable set(List<String> words) throws InterruptedException {
        boolean named = words.size() > 1 && !words.get(1).contains("=");
        if (words.isEmpty() || words.get(named ? 1 : 0).contains("=")) {
            throw arguments.wrong("specify the protocol to change to");
        }
        Group group = named ? groups.named(words.get(0)) : groups.only();
        int at = named ? 1 : 0;
        Map<String, String> settings = new TreeMap<>();
        for (String word : words.subList(at + 1, words.size())) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw arguments.wrong("'" + word + "' is not of the form KEY=VALUE");
            }
            settings.put(word.substring(0, equals), word.substring(equals + 1));
        }
        ProtocolStack stack = new ProtocolStack(
                words.get(at), arguments.option("--transport", ""), arguments.option("--security", ""), settings);
        if (!arguments.has("--force") && arguments.has("--insist")) {
            throw arguments.wrong("--insist requires --force");
        }
        if (arguments.has("--force") && !arguments.has("--yes")) {
            throw CommandFailure.unless(
                    "--yes",
                    EXPLAINED + System.lineSeparator() + "group " + group.name() + " is " + group.state()
                            + (group.stateDetail().isEmpty() ? "" : ": " + group.stateDetail()));
        }
        Outcome<StackChangeResult> outcome = change(group, stack, arguments.number("--wait", 30));
        return report(group, stack, outcome);
    }

    private TextTable report(Group group, ProtocolStack stack, Outcome<StackChangeResult> outcome) {
        if (outcome instanceof Outcome.Done<StackChangeResult> done) {
            StackChangeResult changed = done.value();
            return arguments.has("--force")
                    ? told(group, stack, changed)
                    : new TextTable("group", "stack", "epoch", "after")
                            .row(group.name(), stack, changed.epoch(), changed.lastIndex());
        }
        if (outcome instanceof Outcome.NotExecuted<?> no) {
            throw new CommandFailure("not executed, nothing was changed: " + no.detail());
        }
        throw new CommandFailure(
                "outcome unknown, the stack may or may not change: " + ((Outcome.Unknown<?>) outcome).detail());
    }

    private static TextTable told(Group group, ProtocolStack stack, StackChangeResult forced) {
        String missing = String.join(",", forced.missing());
        String lost = missing.isEmpty()
                ? "nothing: all members were reached"
                : "entries that only " + missing + " had after index " + forced.lastIndex()
                        + "; when those members return, they save any that they still have in their divergence files";
        return new TextTable("group", "stack", "epoch", "after", "line", "not reached", "lost")
                .row(
                        group.name(),
                        stack,
                        forced.epoch(),
                        forced.lastIndex(),
                        Long.toHexString(forced.line()),
                        missing,
                        lost);
    }

    private CompletableFuture<StackChangeResult> ask(Group group, ProtocolStack stack) {
        if (!arguments.has("--force")) {
            return group.changeStack(stack);
        }
        return group.changeStack(stack, arguments.has("--insist") ? Force.EVEN_IF_ORDERING : Force.IF_BLOCKED);
    }

    private Outcome<StackChangeResult> change(Group group, ProtocolStack stack, int seconds)
            throws InterruptedException {
        try {
            return Outcome.of(ask(group, stack)).get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            return new Outcome.Unknown<>("no outcome within " + seconds + " s; the group is " + group.state() + ". "
                    + group.stateDetail() + ". 'stack show' shows the current stack");
        } catch (ExecutionException e) {
            throw new IllegalStateException("a stack change failed unexpectedly: " + e.getCause(), e);
        }
    }
}
