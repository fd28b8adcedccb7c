package org.consort.features.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureError;
import org.consort.models.PendingCallers;
import org.consort.models.Responses;
import org.consort.spi.model.StateMachineContext;

/**
 * Submits this member's proposals, sends their jars, and reports progress and results to their callers. Must be used on
 * the group's thread, except for {@link #submit}.
 */
final class Submitter {

    /**
     * The maximum number of chunks in flight. It is small, so that the rest of the submission queue stays available to
     * the application.
     */
    private static final int WINDOW_CHUNKS = 8;

    private final StateMachineContext context;
    private final Group group;
    private final Runnable onChange;
    private final PendingCallers<Caller> callers = new PendingCallers<>();

    /** The caller that submitted the deployment in progress, if it was submitted at this member. */
    private Optional<Caller> caller = Optional.empty();

    private Receipt receipt = Receipt.NONE;
    private Optional<Deployment> reported = Optional.empty();
    private int chunksInFlight;
    private boolean waitsForTick;

    private record Caller(
            Function<String, Optional<ByteBuffer>> jars,
            Consumer<Deployment> progress,
            CompletableFuture<Outcome<Deployment>> result) {}

    /**
     * Creates a submitter with no pending proposals.
     *
     * @param onChange must call {@link #transfer}
     */
    Submitter(StateMachineContext context, Group group, Runnable onChange) {
        this.group = group;
        this.context = context;
        this.onChange = onChange;
    }

    /**
     * Signs and submits a proposal. May be called from any thread.
     *
     * @param jars the jars of the proposal, by SHA-256
     */
    CompletableFuture<Outcome<Deployment>> submit(
            Proposal proposal, Function<String, Optional<ByteBuffer>> jars, Consumer<Deployment> progress) {
        CompletableFuture<Outcome<Deployment>> result = context.future();
        long token = callers.add(new Caller(jars, progress, result));
        Function<FeatureDefinition, Signatures> signer =
                feature -> proposal.restoresHeld(feature) ? Signatures.NONE : Signatures.of(group, feature);
        context.submit(Entries.propose(token, proposal, signer), Delivery.ATOMIC)
                .thenAccept(outcome -> callers.take(token)
                        .ifPresent(refused ->
                                result.complete(Responses.outcome(outcome, FeatureError.values(), (at, in) -> at)
                                        .asFailure())));
        return result;
    }

    /** Called when a proposal of this member has been accepted and has begun a deployment. */
    void accepted(long token, Receipt at) {
        caller = callers.take(token);
        receipt = at;
    }

    /** Sends the next missing chunks, if this member submitted the deployment in progress. */
    void transfer(FeatureState state) {
        Optional<Rollout> rollout = state.rollout().filter(each -> each.phase() == Deployment.Phase.TRANSFERRING);
        if (caller.isEmpty() || rollout.isEmpty() || chunksInFlight > 0 || waitsForTick) {
            return;
        }
        for (Jars.Chunk chunk : state.jars()
                .missing(rollout.get().proposed())
                .limit(WINDOW_CHUNKS)
                .toList()) {
            caller.get()
                    .jars()
                    .apply(chunk.sha256())
                    .ifPresent(jar -> send(Entries.chunk(receipt.index(), chunk, jar)));
        }
    }

    private void send(ByteBuffer chunk) {
        chunksInFlight++;
        context.submit(chunk, Delivery.ATOMIC)
                .thenAccept(outcome -> context.execute(() -> {
                    chunksInFlight--;
                    waitsForTick |= !outcome.isDone();
                    onChange.run();
                }));
    }

    void tick() {
        waitsForTick = false;
    }

    void advanced(Deployment deployment) {
        if (caller.isPresent() && !reported.equals(Optional.of(deployment))) {
            reported = Optional.of(deployment);
            Consumer<Deployment> progress = caller.get().progress();
            context.callback(() -> progress.accept(deployment));
        }
    }

    void ended(Deployment deployment) {
        complete(new Outcome.Done<>(receipt, deployment));
    }

    /**
     * Completes the caller of the deployment in progress with an unknown outcome. Callers whose proposals are not in
     * the log yet receive the outcome of their submissions from the host instead.
     */
    void stop() {
        complete(new Outcome.Unknown<>("this node left the group, or its bundle consort-features was updated, during"
                + " deployment " + receipt.index() + ": the history of the features shows how it ended"));
    }

    private void complete(Outcome<Deployment> outcome) {
        caller.ifPresent(waiting -> context.complete(() -> waiting.result().complete(outcome)));
        caller = Optional.empty();
    }
}
