package org.consort.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.Outcome;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.SeededRandom;

/**
 * Every process calls one collective operation after another, recovers the communicator after each failure, and joins
 * again if it has lost its rank. The workload checks each result, and checks that all members of a communicator see the
 * same outcome of each operation.
 */
final class CollectivesWorkload implements Application {

    static final int SIZE = 4;
    static final int OPERATIONS = 1_000;
    private static final int OPERATIONS_AFTER_FAULTS = 20;
    private static final int MEDIUM = 600;
    private static final int LARGE = 5_500;
    private static final int SEVERAL_CHUNKS = 80_000;

    private record Position(long communicator, int operation) {}

    private final FailureMode mode;

    /** The first outcome that any member has seen for each operation. */
    private final Map<Position, String> outcomes = new HashMap<>();

    private final List<String> violations = new ArrayList<>();
    private int completed;
    private int failed;
    private int goal = Integer.MAX_VALUE;

    CollectivesWorkload(FailureMode mode) {
        this.mode = mode;
    }

    @Override
    public void started(Process process) {
        process.after(
                20, () -> start(process, process.group().get(Collectives.class).join("job", SIZE, mode)));
    }

    private void start(Process process, CompletableFuture<Communicator> starting) {
        Outcome.of(starting).thenAccept(outcome -> {
            if (!(outcome instanceof Outcome.Done<Communicator> done)) {
                started(process);
            } else if (done.value().members().size() < SIZE - 1) {
                done.value().close();
                started(process);
            } else {
                call(process, done.value(), 0);
            }
        });
    }

    private void call(Process process, Communicator on, int number) {
        Position position = new Position(on.id(), number);
        Outcome.of(operation(on, new SeededRandom(on.id() * 100_003 + number))).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Done<Boolean> isRight) {
                agree(position, isRight.value() ? "done by " + on.members() : "a wrong result");
                process.after(1, () -> call(process, on, number + 1));
                return;
            }
            if (outcome instanceof Outcome.Rejected) {
                agree(position, outcome.toString());
            }
            start(process, on.recover());
        });
    }

    private void agree(Position position, String outcome) {
        String first = outcomes.putIfAbsent(position, outcome);
        if (outcome.equals("a wrong result") || outcome.contains("MISMATCH") || outcome.contains("can't process")) {
            violations.add("Validity: " + position + " ended with " + outcome);
        } else if (first != null && !first.equals(outcome)) {
            violations.add("Agreement: " + position + " ended with " + first + ", and with " + outcome);
        } else if (first == null && outcome.startsWith("done")) {
            completed++;
        } else if (first == null) {
            failed++;
        }
    }

    /**
     * Starts a random operation, which is the same at all members. The future completes with true if the result is
     * correct.
     */
    private static CompletableFuture<Boolean> operation(Communicator on, SeededRandom random) {
        Set<Integer> ranks = on.members().keySet();
        int root = random.pick(List.copyOf(ranks));
        int length =
                random.chance(0.003) ? SEVERAL_CHUNKS : random.chance(0.25) ? LARGE : random.chance(0.2) ? MEDIUM : 3;
        long salt = random.below(1_000_000);
        Function<Integer, long[]> data = rank -> LongStream.range(0, ranks.contains(rank) ? length : 0)
                .map(i -> salt + i * (rank + 1))
                .toArray();
        long[] own = data.apply(on.rank());
        long[] sum = LongStream.range(0, length)
                .map(i ->
                        ranks.stream().mapToLong(rank -> salt + i * (rank + 1)).sum())
                .toArray();
        Object[] all = IntStream.range(0, on.size()).boxed().map(data).toArray();
        long[] part = Arrays.copyOfRange(
                data.apply(root), length * on.rank() / on.size(), length * (on.rank() + 1) / on.size());
        boolean isRoot = on.rank() == root;
        return switch (random.below(7)) {
            case 0 -> on.barrier().thenApply(nothing -> true);
            case 1 -> on.broadcast(own, root).thenApply(result -> Arrays.equals(data.apply(root), result));
            case 2 -> on.scatter(own, root).thenApply(result -> Arrays.equals(part, result));
            case 3 ->
                on.gather(own, root)
                        .thenApply(result -> Arrays.deepEquals(isRoot ? all : new Object[0], result.toArray()));
            case 4 -> on.allGather(own).thenApply(result -> Arrays.deepEquals(all, result.toArray()));
            case 5 ->
                on.reduce(own, Reduction.SUM, root)
                        .thenApply(result -> Arrays.equals(isRoot ? sum : new long[0], result));
            default -> on.allReduce(own, Reduction.SUM).thenApply(result -> Arrays.equals(sum, result));
        };
    }

    @Override
    public void healed() {
        goal = Math.max(OPERATIONS, completed + OPERATIONS_AFTER_FAULTS);
    }

    @Override
    public boolean isQuiescent() {
        return completed >= goal;
    }

    /** Returns the number of operations that have failed. */
    int failed() {
        return failed;
    }

    /** Returns the first violation. Must be called at the end of the run. */
    Optional<String> violation() {
        return violations.stream()
                .findFirst()
                .or(() -> isQuiescent()
                        ? Optional.empty()
                        : Optional.of("Termination: " + completed + " of " + goal + " operations"));
    }
}
