package org.consort.host.admission.join;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.admission.copies.OwnCrashReport;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.policy.RecoveryPolicy.Action;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Restarts an in-memory group from the state that this node has retained. That happens if no node is in the group and
 * no node has retained newer state, or if an operator forces it. See {@code docs/internals/adr/0041-retained-state.md}.
 * Runs on the group's thread.
 */
final class RetainedStateRestart {

    private static final Logger LOG = PlainTextLogger.of(RetainedStateRestart.class);

    /**
     * An operator's request that this node continue the group with its retained state.
     *
     * @param round the search round after which the request is decided, so that every reachable node has been asked
     *     since the request was made
     */
    private record ForceRequest(
            ProtocolStack stack, Force how, int round, CompletableFuture<Outcome<StackChangeResult>> outcome) {}

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Membership membership;
    private final MemberModels models;
    private final GroupSearch search;
    private final TransportRedirect redirect;
    private final OwnCrashReport ownReport;
    private Optional<ForceRequest> forced = Optional.empty();
    private boolean wasRefused;

    /** The member whose group this node has refused to join in the current round, and that group's state. */
    private Optional<Map.Entry<MemberId, StateCopy>> stranger = Optional.empty();

    /** True from the time that a saved state is restored and accepted. */
    private boolean isUsingSaved;

    RetainedStateRestart(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Membership membership,
            MemberModels models,
            GroupSearch search,
            TransportRedirect redirect,
            OwnCrashReport ownReport) {
        this.ownReport = ownReport;
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.membership = membership;
        this.models = models;
        this.search = search;
        this.redirect = redirect;
    }

    /** Returns true while a state is being restored, or is about to be served. The search must not continue then. */
    boolean isBusy() {
        return models.isRestoring() || isUsingSaved;
    }

    /** Returns true if this node has a saved state that the group may have left behind. */
    boolean isOutdated() {
        return retained.saved()
                .filter(saved -> saved.isOutdated(search.seeds().copies()))
                .isPresent();
    }

    private boolean supersedesLog() {
        return retained.saved().filter(SavedCopy::supersedesLog).isPresent();
    }

    /**
     * Moves an outdated saved state to a rescue file, if the group would otherwise continue with it, or if it keeps
     * another node from continuing. Returns true if it did so.
     *
     * @param action what this node would do after the current round of the search
     */
    boolean giveUpIfOutdated(Action action) {
        boolean isInTheWay = action == Action.WAIT
                && retained.saved().filter(SavedCopy::hasRunAgain).isPresent()
                && search.seeds().copies().values().stream().anyMatch(StateCopy::exists);
        // An outdated state that supersedes a log stays. Otherwise the log would seem to be the newest copy.
        if (forced.isPresent() || !(isInTheWay || action == Action.CONTINUE && isOutdated() && !supersedesLog())) {
            return false;
        }
        LOG.warn(
                "CONSORT-H426 group={} may have continued after this node saved its state at index {}, so that state is not"
                        + " used, and becomes a rescue file",
                context.name(),
                retained.index());
        retained.abandon();
        return true;
    }

    /**
     * Returns true if this node has a saved state, and meets a group that may have begun in ignorance of that state.
     * Under {@code last-survivor}, the running group prevails anyway.
     */
    boolean refusesToJoin(MemberId sponsor, StateCopy running) {
        boolean refuses = isUnknownTo(running) && context.settings().policy() != View.Policy.LAST_SURVIVOR;
        stranger = refuses ? Optional.of(Map.entry(sponsor, running)) : Optional.empty();
        return refuses;
    }

    private boolean isUnknownTo(StateCopy running) {
        return retained.saved().filter(saved -> saved.isUnknownTo(running)).isPresent();
    }

    /**
     * Ends this member, and returns true, if it has refused a group in this round, and no other member has shown that
     * it remembers the saved state.
     */
    boolean staysOut() {
        var refused = stranger.filter(met -> isUnknownTo(met.getValue()));
        stranger = Optional.empty();
        refused.ifPresent(
                met -> fail(
                        "a group with that name runs at " + met.getKey().name() + ", and has begun without this state"
                                + ". To replace that group with this state, restore the file saved-*.backup as docs/operations/backup.md says"));
        return refused.isPresent();
    }

    /**
     * Starts restoring the retained state, in order to continue the group with it. Called when no other node is in the
     * group and no node has retained newer state.
     */
    void restore() {
        if (forced.isEmpty()
                && hasProtocolFailed()
                && (wasRefused || replacement().isEmpty())) {
            context.explain(
                    "no node is in the group, and this node has the group's newest state. Continue with this protocol"
                            + " or another one: consort shell \"stack set "
                            + context.name() + " PROTOCOL --force\"");
            search.pause(context.now());
            return;
        } else if (context.modules().isAway(retained.protocol())
                && replacement().isEmpty()) {
            String why = "no node is in the group, and this node has the newest state, but lacks protocol '"
                    + retained.protocol() + "'. Install its bundle, or continue with another protocol: consort shell"
                    + " \"stack set " + context.name() + " PROTOCOL --force\"";
            context.explain(why);
            refuseForce(why);
            search.pause(context.now());
            return;
        }

        if (forced.isEmpty() && isOutdated()) {
            context.explain("no node is in the group. This node's saved state is newer than the logs on disk, but nodes"
                    + " that have crashed may have acknowledged later entries, which are lost. To continue with the"
                    + " saved state: consort shell \"stack set " + context.name() + " " + retained.protocol()
                    + " --force\"");
            search.pause(context.now());
            return;
        }
        Optional<String> formerName = retained.saved()
                .map(SavedCopy::owner)
                .filter(name -> forced.isEmpty() && !name.equals(context.self().name()));
        if (formerName.isPresent()) {
            // A home that was copied to several nodes would otherwise continue at each of them.
            context.explain("no node is in the group, and this node's saved state belongs to the node '"
                    + formerName.get()
                    + "'. Restore that name, or continue under the new one: consort shell \"stack set "
                    + context.name() + " " + retained.protocol() + " --force\"");
            search.pause(context.now());
            return;
        }
        context.explain("restoring the state that this node has kept, to continue the group with it");
        retained.makeRoom();
        models.restore(retained::restore, this::restored, e -> {
            if (retained.saved().isPresent()) {
                fail(e.toString());
                return;
            }
            retained.abandon();
            context.finish(End.MUST_REJOIN, "the retained state can't be restored: " + e);
        });
    }

    private void fail(String cause) {
        String why = "the state that this node has saved in " + context.disk().where() + " can't be used: " + cause
                + ". To join without this state, run 'consort stop --drop-state' here, or delete the files saved-*";
        LOG.error("CONSORT-H427 group={} {}", context.name(), why);
        context.finish(End.FAILED, why);
    }

    private boolean hasProtocolFailed() {
        return context.status().failureOf(retained.protocol()).isPresent();
    }

    /**
     * Returns the stack to continue with instead of the retained state's protocol: the stack that the operator has
     * forced or, if the protocol has failed, the stack that ran before it. Returns empty if the protocol is not
     * replaced.
     */
    private Optional<ProtocolStack> replacement() {
        String protocol = retained.protocol();
        if (forced.isPresent()) {
            return forced.map(ForceRequest::stack)
                    .filter(stack -> !stack.protocol().equals(protocol));
        }
        return context.status()
                .stackBefore(protocol)
                .filter(stack -> hasProtocolFailed()
                        && context.status().failureOf(stack.protocol()).isEmpty()
                        && !context.modules().isAway(stack.protocol()));
    }

    /** Replaces the protocol of the restored state. If that is not possible, returns the reason and changes nothing. */
    private Optional<String> replaceProtocol(ProtocolStack other) {
        ProtocolStack stack =
                new ProtocolStack(other.protocol(), state.namedStack().transport(), other.settings());
        Optional<String> refusal = state.refusalToForce(stack);
        if (refusal.isPresent()) {
            return refusal;
        }
        if (state.stackOf(stack, state.mainPath())
                .filter(ResolvedStack::isInMemory)
                .isEmpty()) {
            return Optional.of("force an installed protocol in memory first, and change the stack afterwards");
        }
        LOG.warn(
                "CONSORT-H307 group={} continues on protocol '{}' in place of '{}'",
                context.name(),
                stack.protocol(),
                retained.protocol());
        state.forceStack(stack);
        return Optional.empty();
    }

    private void restored(GroupSnapshot.Head head) {

        if (!context.isJoining()) {
            return;
        }
        Set<String> others = new TreeSet<>(retained.others());
        if (forced.filter(request -> request.how() == Force.IF_BLOCKED).isPresent()) {
            // The nodes that have answered have no newer state, so they are not reported as left out.
            others.removeAll(search.seeds().others());
        }
        String transport = head.stack().transport();
        if (!transport.equals(state.mainPath().transport) && redirect.isPossible(transport)) {
            search.pause(context.now());
            redirect.to(transport, "the retained state belongs to a group on transport '" + transport + "'");
            return;
        }
        Optional<String> refusal = retained.completeRestore(state, head.withStack(stackToContinueOn(head.stack())))
                .or(state::otherTransport)
                .or(() -> replacement().flatMap(this::replaceProtocol));
        if (refusal.isPresent()) {
            String why = "this node can't continue with the state that it has retained: " + refusal.get();
            wasRefused = true;
            context.explain(why);
            refuseForce(why);
            search.pause(context.now());
            return;
        }
        retained.saved().ifPresentOrElse(saved -> use(saved, () -> continueGroup(others)), () -> continueGroup(others));
    }

    /**
     * Returns the given stack, unless it is durable and a node has a log from before the change to memory. The group
     * then stays in memory, because a durable group would refuse that log.
     */
    private ProtocolStack stackToContinueOn(ProtocolStack usual) {
        boolean isDurable =
                state.stackOf(usual).filter(ResolvedStack::isDurable).isPresent();
        return isDurable && supersedesLog() ? retained.stack().orElseThrow().over(usual.transport()) : usual;
    }

    /**
     * Records on disk that the saved state is used, before anything is acknowledged. The mark keeps this node from
     * using it again, and the last view of this incarnation outdates the copies of the other nodes.
     */
    private void use(SavedCopy saved, Runnable then) {
        isUsingSaved = true;
        context.executors().transfer().execute(() -> {
            try {
                saved.files().mark(true);
                context.execute(() -> {
                    if (ownReport.isPrepared(then)) {
                        then.run();
                    }
                });
            } catch (IOException e) {
                context.execute(() -> fail(e.toString()));
            }
        });
    }

    private void continueGroup(Set<String> others) {
        boolean isSaved = retained.saved().isPresent();
        long timeline = state.newTimeline(forced.isEmpty());
        if (applyTail(timeline)) {
            long last = state.lastIndex();
            // Takes the request first. Even if the protocol fails to start, the request has had an effect and must not
            // be reported as refused.
            Optional<ForceRequest> granted = forced;
            forced = Optional.empty();
            retained.discard();
            if (isSaved && granted.isEmpty()) {
                resume(timeline);
            } else {
                membership.continueAlone(timeline, granted.isPresent());
            }
            granted.ifPresent(request -> settle(
                    request,
                    new Outcome.Done<>(
                            Receipt.NONE,
                            new StackChangeResult(
                                    state.epoch(), last, state.view().timeline(), List.copyOf(others)))));
        }
    }

    /** Continues with a saved state, under the configured policy. */
    private void resume(long timeline) {
        LOG.info("group={} member={} state=resumed index={}", context.name(), context.self(), state.lastIndex());
        View next = state.viewAlone(timeline);
        membership.force(
                state.namedStack(),
                new View(
                        timeline,
                        next.number(),
                        next.index(),
                        context.settings().policy(),
                        context.settings().staticMembers(),
                        next.nextOrdinal(),
                        next.members()));
    }

    /**
     * Applies the entries that the protocol held but had not delivered, and returns false if this member has ended. A
     * failed protocol may have left corrupt entries. They end this member, but the retained state that precedes them
     * must not be lost.
     */
    private boolean applyTail(long timeline) {
        try {
            membership.salvage(retained.tail(), timeline, true);
        } catch (RuntimeException | Error e) {
            LOG.warn("CONSORT-H308 group={} the protocol's undelivered entries can't be applied", context.name(), e);
            retained.dropTail(search.seeds().copies().values());
            context.finish(End.MUST_REJOIN, "the undelivered entries can't be applied: " + e);
        }
        return context.isJoining();
    }

    /**
     * Returns advice on forcing the group, for the operator of a node that is waiting for other nodes and has the
     * newest reachable copy of the state.
     */
    String adviceToForce() {
        return ". " + ForceAdvice.BRING_BACK + ". This node has retained the group's state up to entry "
                + retained.index()
                + ". Only if no node has newer state, continue with the retained state: consort shell \"stack set "
                + context.name()
                + " " + (hasProtocolFailed() ? "PROTOCOL" : state.namedStack().protocol()) + " --force\"";
    }

    /**
     * Registers an operator's request to continue with the retained state, which asserts that no node has newer state.
     * Returns false if this node has retained no state, or is already restoring it.
     */
    boolean forceRetained(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (retained.index() == 0 || isBusy()) {
            return false;
        }
        refuseForce("superseded by a later request");
        forced = Optional.of(new ForceRequest(wanted, how, search.rounds() + 1, outcome));
        search.beginSoon(context.now());
        return true;
    }

    /**
     * Returns the mode of the operator's pending force request, once all reachable nodes have been asked since the
     * request was made.
     */
    Optional<Force> dueForce() {
        return forced.filter(request -> search.rounds() >= request.round()).map(ForceRequest::how);
    }

    /** Refuses the operator's pending force request, if there is one. */
    void refuseForce(String why) {
        forced.ifPresent(request -> settle(request, new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why)));
        forced = Optional.empty();
    }

    private void settle(ForceRequest request, Outcome<StackChangeResult> outcome) {
        context.executors().callbacks().execute(() -> request.outcome().complete(outcome));
    }
}
