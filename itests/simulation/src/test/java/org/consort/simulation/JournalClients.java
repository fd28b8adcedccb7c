package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.service.Services;
import org.consort.simulation.Journal.End;
import org.consort.simulation.Journal.Line;
import org.consort.simulation.RolloutNode.Application;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.VirtualClock;

/**
 * Calls the {@link Journal} from every node of a {@link RolloutRun}, and checks these rules:
 *
 * <ul>
 *   <li><em>Kept</em>: every line that a caller has seen stays at its position, with its note. Only a deliberate
 *       rollback to the release without notes may drop them. No line is there twice, or after it was refused.
 *   <li><em>Whole</em>: the release without notes never answers a call that has a note.
 *   <li><em>Ordered</em>: the acknowledged calls of one thread take effect in the order in which it made them.
 *   <li><em>Waits</em>: a call fails with {@code BUSY} only after it has waited for the timeout.
 *   <li><em>Reads</em>: a query sees every call that was acknowledged before it, and runs at most once.
 * </ul>
 */
final class JournalClients {
    private static final int MAX_OPEN_CALLS = 12;

    /** The timeout, less a second for the granularity of the product's timer. */
    private static final long WAIT_NANOS =
            Services.DEFAULT_TIMEOUT.minusSeconds(1).toNanos();

    private record Acknowledged(Application caller, int number, int position, int note) {}

    private final SeededRandom random;
    private final VirtualClock clock;
    private final Predicate<End> mayAnswer;
    private final Consumer<String> count;
    private final Map<String, Acknowledged> acknowledged = new LinkedHashMap<>();

    /** The ID that callers have seen at each position, starting at 1. */
    private final TreeMap<Integer, String> seen = new TreeMap<>();

    private final Set<String> notExecuted = new HashSet<>();
    private final Map<String, Application> executedQueries = new HashMap<>();
    private final Set<String> droppedNotes = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private int calls;
    private long servedNanos = -1;

    /**
     * Creates the clients.
     *
     * @param mayAnswer checks the rule {@linkplain TakeoverRule Deliberate} for the result of a call
     * @param count counts a notable situation
     */
    JournalClients(SeededRandom random, VirtualClock clock, Predicate<End> mayAnswer, Consumer<String> count) {
        this.random = random;
        this.clock = clock;
        this.mayAnswer = mayAnswer;
        this.count = count;
    }

    /** Records a violation. It is not thrown here, because the product catches what its callbacks throw. */
    void violated(String message) {
        violations.add(message);
    }

    void throwIfViolated() {
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.get(0));
        }
    }

    /** Returns true if a call that was made at this time or later has been acknowledged. */
    boolean isServedSince(long nanos) {
        return servedNanos >= nanos;
    }

    /** Makes a node's next few calls, if they are due. */
    void step(RolloutNode node, Application caller) {
        if (clock.nowNanos() < caller.nextCallNanos || caller.openCalls >= MAX_OPEN_CALLS) {
            return;
        }
        caller.nextCallNanos = clock.nowNanos() + random.between(20, 1_200) * VirtualClock.MILLI;
        for (long left = random.between(1, 2); left > 0; left--) {
            boolean isQuery = random.chance(0.2);
            caller.openCalls++;
            node.call(() -> (isQuery ? query(caller) : append(caller, "c" + calls))
                    .whenComplete((end, failure) -> caller.openCalls--));
        }
    }

    /** Appends a line. Must be called in the caller's process. */
    CompletableFuture<End> append(Application caller, String id) {
        int number = calls++;
        boolean hasNote = caller.release != Journal.WITHOUT_NOTES && id.startsWith("c") && random.chance(0.3);
        Line line = new Line(id, hasNote ? number + 1 : 0);
        long askedNanos = clock.nowNanos();
        return caller.appender.apply(line).whenComplete((end, failure) -> {
            if (failure != null) {
                failed(id, failure, askedNanos);
                return;
            }
            count.accept("acknowledged calls");
            servedNanos = Math.max(servedNanos, askedNanos);
            acknowledged.put(id, new Acknowledged(caller, number, end.size(), line.note()));
            see(end.size(), id);
            if (hasNote && end.release() == Journal.WITHOUT_NOTES) {
                violated("Whole: the release without notes has answered " + line);
            } else if (!mayAnswer.test(end)) {
                violated("Deliberate: release " + end.release() + " has taken over by itself, and answered " + id);
            }
        });
    }

    private CompletableFuture<End> query(Application caller) {
        String id = "q" + calls++;
        int least = seen.isEmpty() ? 0 : seen.lastKey();
        long askedNanos = clock.nowNanos();
        return caller.queries.end(id).whenComplete((end, failure) -> {
            if (failure != null) {
                failed(id, failure, askedNanos);
            } else if (end.size() < least) {
                violated("Reads: " + id + " has returned " + end + " after a caller had seen " + least + " lines");
            } else if (end.size() > 0) {
                count.accept("queries");
                see(end.size(), end.id());
            }
        });
    }

    /** Called when an object executes a call or a query. Only a planned stop passes a query on to another replica. */
    void executes(String id, Application at) {
        Application first = id.startsWith("q") ? executedQueries.put(id, at) : null;
        if (first != null && !first.wasStoppedOnPurpose) {
            violated("Reads: " + id + " has run twice");
        }
    }

    private void see(int position, String id) {
        String before = seen.put(position, id);
        if (before != null && !before.equals(id)) {
            violated("Kept: callers have seen both " + before + " and " + id + " at position " + position);
        }
    }

    private void failed(String id, Throwable failure, long askedNanos) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof NotExecutedException refusal) {
            notExecuted.add(id);
            count.accept("calls that failed with " + refusal.reason());
            if (refusal.reason() == Outcome.Reason.BUSY && clock.nowNanos() - askedNanos < WAIT_NANOS) {
                violated("Waits: " + id + " has failed before its timeout: " + refusal.getMessage());
            }
        } else if (cause instanceof OutcomeUnknownException) {
            count.accept("calls with an unknown outcome");
        } else {
            violated("Kept: " + id + " has failed with " + cause);
        }
    }

    /**
     * Reads the journal at a node, and checks it against all that callers have seen so far.
     *
     * @param mayDropNotes whether the operator has just let the release without notes take over
     * @return completes with false if the journal could not be read
     */
    CompletableFuture<Boolean> check(RolloutNode node, boolean mayDropNotes) {
        Map<Integer, String> expected = new TreeMap<>(seen);
        if (mayDropNotes) {
            droppedNotes.addAll(acknowledged.keySet());
        }
        Journal.Queries queries = node.application.orElseThrow().queries;
        CompletableFuture<Boolean> isChecked = new CompletableFuture<>();
        node.call(() -> queries.lines().whenComplete((lines, failure) -> {
            if (failure == null) {
                checkKept(expected, lines);
                checkOrder(lines);
            }
            isChecked.complete(failure == null);
        }));
        return isChecked;
    }

    private void checkKept(Map<Integer, String> expected, List<Line> lines) {
        expected.forEach((position, id) -> {
            if (position > lines.size() || !lines.get(position - 1).id().equals(id)) {
                violated("Kept: " + id + " is no longer at position " + position + " of " + lines.size());
            }
        });
        Set<String> ids = new HashSet<>();
        for (Line line : lines) {
            Acknowledged call = acknowledged.get(line.id());
            if (!ids.add(line.id()) || notExecuted.contains(line.id())) {
                violated("Kept: " + line + " is there twice, or although it was not executed");
            } else if (call != null && call.note() != line.note() && !droppedNotes.contains(line.id())) {
                violated("Kept: " + line + " has lost its note " + call.note());
            }
        }
    }

    private void checkOrder(List<Line> lines) {
        Map<Application, Acknowledged> latest = new HashMap<>();
        for (Line line : lines) {
            Optional.ofNullable(acknowledged.get(line.id())).ifPresent(call -> {
                Acknowledged before = latest.put(call.caller(), call);
                if (before != null && before.number() > call.number()) {
                    violated("Ordered: " + line.id() + " has taken effect after the later call at position "
                            + before.position());
                }
            });
        }
    }
}
