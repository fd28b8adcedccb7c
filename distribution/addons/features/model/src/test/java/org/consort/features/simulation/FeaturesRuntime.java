package org.consort.features.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.features.simulation.FeaturesRequest.Defect;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.feature.StoredFeatures;
import org.consort.testkit.sim.SeededRandom;

/**
 * The OSGi framework of a simulated process. It executes calls one at a time, with random delays, and fails
 * occasionally.
 */
final class FeaturesRuntime implements FeatureRuntime {

    static final StoredFeatures EMPTY_DISK = new StoredFeatures(FeatureSet.EMPTY, Map.of(), Instant.EPOCH);

    /** The duration of a stuck call, which is longer than the timeout of any round. */
    private static final long STUCK_MILLIS = 80 * FeaturesReplica.SECOND_MILLIS;

    enum Operation {
        PREPARE,
        START,
        COMMIT
    }

    /** A call to the runtime and its real outcome. With an injected flaw, the model may receive a different outcome. */
    static final class Call {
        final Operation operation;
        final FeatureTask task;
        final int primaries;
        final CompletableFuture<Integer> answer = new CompletableFuture<>();
        boolean hasEnded;
        boolean hasSucceeded;

        Call(Operation operation, FeatureTask task, int primaries) {
            this.operation = operation;
            this.task = task;
            this.primaries = primaries;
        }
    }

    /** The features whose bundles are active; empty until the first start or commit of this process. */
    Optional<List<FeatureDefinition>> running = Optional.empty();

    private final FeaturesRun run;
    private final FeaturesNode node;
    private final SeededRandom random;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private int failuresOfFullDisk;

    FeaturesRuntime(FeaturesRun run, FeaturesNode node, SeededRandom random) {
        this.run = run;
        this.node = node;
        this.random = random;
    }

    @Override
    public CompletableFuture<Optional<StoredFeatures>> storedAfter(long revision) {
        CompletableFuture<Optional<StoredFeatures>> answer = new CompletableFuture<>();
        enqueue(() -> endAfter(random.between(0, 40), () -> {
            if (run.strikes(random, 0.05)) {
                answer.completeExceptionally(new IOException("the disk can't be read"));
            } else {
                answer.complete(Optional.of(node.disk())
                        .filter(stored -> stored.features().revision() > revision)
                        .filter(stored -> run.flaw != FeaturesFlaw.FORGETS_STORED_FEATURES));
            }
        }));
        return answer;
    }

    @Override
    public CompletableFuture<Integer> prepare(FeatureTask task) {
        return call(Operation.PREPARE, task);
    }

    @Override
    public CompletableFuture<Void> start(FeatureTask task) {
        return withoutResult(call(Operation.START, task));
    }

    @Override
    public CompletableFuture<Void> commit(FeatureTask task) {
        return withoutResult(call(Operation.COMMIT, task));
    }

    private static CompletableFuture<Void> withoutResult(CompletableFuture<Integer> answer) {
        CompletableFuture<Void> result = answer.thenAccept(primaries -> {});
        result.whenComplete((nothing, failure) -> answer.cancel(true));
        return result;
    }

    private CompletableFuture<Integer> call(Operation operation, FeatureTask task) {
        // Derive the number from the revision and the node, so that a repeated call reports the same number of
        // primaries.
        int primaries =
                new SeededRandom(task.all().revision() * 31 + node.name().hashCode()).below(3);
        Call call = new Call(operation, task, primaries);
        node.process.trace(() -> operation + " " + task.all());
        run.checker.called(node.replica(), call);
        enqueue(() -> begin(call));
        if (run.flaw == FeaturesFlaw.COMMITS_LATE && operation == Operation.COMMIT
                || run.flaw == FeaturesFlaw.STARTS_LATE && operation == Operation.START) {
            call.answer.complete(0);
        }
        return call.answer;
    }

    private void enqueue(Runnable work) {
        queue.add(work);
        if (queue.size() == 1) {
            work.run();
        }
    }

    private void endAfter(long millis, Runnable end) {
        node.process.after(millis, () -> {
            end.run();
            queue.remove();
            Optional.ofNullable(queue.peek()).ifPresent(Runnable::run);
        });
    }

    boolean isIdle() {
        return queue.isEmpty();
    }

    private void begin(Call call) {
        if (call.operation == Operation.START && has(Defect.BLOCKS, call)) {
            endAfter(
                    call.task.timeout().toSeconds() * FeaturesReplica.SECOND_MILLIS,
                    () -> end(call, Optional.of("an activator blocks")));
        } else if (call.operation != Operation.COMMIT && run.strikes(random, 0.002)) {
            // The runtime never answers this call. This case and the next one violate the runtime's contract, but the
            // group must not depend on any single member.
            endAfter(1, () -> call.hasEnded = true);
        } else if (run.strikes(random, 0.001)) {
            endAfter(STUCK_MILLIS, () -> execute(call));
        } else {
            endAfter(random.between(0, random.chance(0.05) ? 100 : 10), () -> execute(call));
        }
    }

    private void execute(Call call) {
        if (call.answer.isCancelled() && random.chance(0.5)) {
            call.hasEnded = true;
            return;
        }
        failuresOfFullDisk = run.strikes(random, 0.004) ? 1 + random.below(4) : failuresOfFullDisk;
        if (failuresOfFullDisk > 0) {
            failuresOfFullDisk--;
            end(call, Optional.of("the disk is full"));
            return;
        }
        Map<String, ByteBuffer> jars = verifiedJars(call.task);
        end(
                call,
                switch (call.operation) {
                    case PREPARE -> Optional.of("a package is missing").filter(why -> has(Defect.UNRESOLVED, call));
                    case START -> activate(call);
                    case COMMIT -> store(call, jars);
                });
    }

    private Optional<String> activate(Call call) {
        boolean kills = has(Defect.KILLS, call);
        boolean isUnhealthy = kills || has(Defect.UNHEALTHY, call);
        running = Optional.of(call.task.selected());
        if (kills) {
            node.process.kill(random.between(50, 500));
        }
        return Optional.of("a health check fails").filter(why -> isUnhealthy);
    }

    private Optional<String> store(Call call, Map<String, ByteBuffer> jars) {
        run.checker.stores(node, call);
        run.disks.put(node.name(), new StoredFeatures(call.task.all(), jars, Instant.EPOCH));
        if (run.strikes(random, 0.004)) {
            return Optional.of("a bundle does not start");
        }
        running = Optional.of(
                run.flaw == FeaturesFlaw.IGNORES_WHERE ? call.task.all().features() : call.task.selected());
        return Optional.empty();
    }

    /**
     * Returns true if the call's features have the given defect at this node. A version that was already committed
     * shows no defect. Otherwise a version that was committed while this node was absent would block all deployments.
     */
    private boolean has(Defect defect, Call call) {
        return call.task.selected().stream()
                .anyMatch(each -> defect.affects(each, node.name()) && !run.checker.wasCommitted(each));
    }

    private void end(Call call, Optional<String> problem) {
        call.hasEnded = true;
        call.hasSucceeded = problem.isEmpty();
        node.process.trace(() -> call.operation + " ends: " + problem.orElse("done"));
        boolean hides = run.flaw == FeaturesFlaw.HIDES_FAILED_PREPARE && call.operation == Operation.PREPARE
                || run.flaw == FeaturesFlaw.HIDES_FAILED_START && call.operation == Operation.START;
        if (problem.isEmpty() || hides) {
            call.answer.complete(run.flaw == FeaturesFlaw.MISCOUNTS_PRIMARIES ? 2 - call.primaries : call.primaries);
        } else {
            call.answer.completeExceptionally(new IllegalStateException(problem.get()));
        }
    }

    /** Reads the jars that the disk lacks. No fault corrupts a jar, so a wrong digest is a bug. */
    private Map<String, ByteBuffer> verifiedJars(FeatureTask task) {
        Map<String, ByteBuffer> jars = new HashMap<>();
        for (BundleArtifact bundle : task.all().bundles()) {
            ByteBuffer stored = node.disk().jars().get(bundle.sha256());
            jars.put(bundle.sha256(), stored == null ? read(task, bundle) : stored);
        }
        return jars;
    }

    private ByteBuffer read(FeatureTask task, BundleArtifact bundle) {
        try (InputStream in = task.jars().open(bundle)) {
            byte[] jar = in.readAllBytes();
            run.checker.checkDigest(bundle, jar);
            return ByteBuffer.wrap(jar);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
