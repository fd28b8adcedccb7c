package org.consort.host.admission.join;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continues the group with the state that this node has retained: if no node is in the group and none has retained
 * more, or if an operator forces it. See {@code docs/internals/adr/0041-retained-state.md}. Group's thread.
 */
final class RetainedStateRestart {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedStateRestart.class);

    /**
     * An operator wants this node to continue with the state that it has retained.
     *
     * @param round after which it is decided, so that each node in reach has been asked since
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
    private Optional<ForceRequest> forced = Optional.empty();
    private boolean wasRefused;

    RetainedStateRestart(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Membership membership,
            MemberModels models,
            GroupSearch search,
            TransportRedirect redirect) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.membership = membership;
        this.models = models;
        this.search = search;
        this.redirect = redirect;
    }

    /** No other node is in the group, and none has retained more of its state. */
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

        context.explain("restoring the state that this node retained before it started to rejoin, to continue with it");
        retained.makeRoom();
        models.restore(retained::restore, this::restored, e -> {
            retained.abandon();
            context.finish(End.MUST_REJOIN, "the retained state can't be restored: " + e);
        });
    }

    private boolean hasProtocolFailed() {
        return context.status().failureOf(retained.protocol()).isPresent();
    }

    /**
     * The stack with another protocol that is to continue: the operator's choice, or else the one before a protocol
     * that has failed.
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
            // Those that have answered have no newer state.
            others.removeAll(search.seeds().others());
        }
        String transport = head.stack().transport();
        if (!transport.equals(state.mainPath().transport) && redirect.isPossible(transport)) {
            search.pause(context.now());
            redirect.to(transport, "the retained state belongs to a group on transport '" + transport + "'");
            return;
        }
        Optional<String> refusal = retained.completeRestore(state, head)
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
        long timeline = state.newTimeline(forced.isEmpty());
        if (applyTail(timeline)) {
            long last = state.lastIndex();
            // If the protocol fails to start, the request has had an effect, and must not be refused.
            Optional<ForceRequest> granted = forced;
            forced = Optional.empty();
            retained.discard();
            membership.continueAlone(timeline, granted.isPresent());
            granted.ifPresent(request -> settle(
                    request,
                    new Outcome.Done<>(
                            Receipt.NONE,
                            new StackChangeResult(
                                    state.epoch(), last, state.view().timeline(), List.copyOf(others)))));
        }
    }

    /**
     * A protocol that has failed may have left a broken tail. That ends this member, but must not cost the state before
     * the tail.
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

    /** A sentence for the operator of a node that waits for others, and has the best copy in reach. */
    String adviceToForce() {
        return ". " + ForceAdvice.BRING_BACK + ". This node has retained the group's state up to entry "
                + retained.index()
                + ". Only if no node has newer state, continue with the retained state: consort shell \"stack set "
                + context.name()
                + " " + (hasProtocolFailed() ? "PROTOCOL" : state.namedStack().protocol()) + " --force\"";
    }

    /** An operator knows that nobody else has newer state. Returns false if this node has retained none. */
    boolean forceRetained(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (retained.index() == 0 || models.isRestoring()) {
            return false;
        }
        refuseForce("superseded by a later request");
        forced = Optional.of(new ForceRequest(wanted, how, search.rounds() + 1, outcome));
        search.beginSoon(context.now());
        return true;
    }

    /** The operator's request, if all nodes in reach have been asked since it was made. */
    Optional<Force> dueForce() {
        return forced.filter(request -> search.rounds() >= request.round()).map(ForceRequest::how);
    }

    /** Refuses the operator's request, if there is one. */
    void refuseForce(String why) {
        forced.ifPresent(request -> settle(request, new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why)));
        forced = Optional.empty();
    }

    private void settle(ForceRequest request, Outcome<StackChangeResult> outcome) {
        context.executors().callbacks().execute(() -> request.outcome().complete(outcome));
    }
}
