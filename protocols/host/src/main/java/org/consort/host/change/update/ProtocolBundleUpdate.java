package org.consort.host.change.update;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.change.stack.StackChange;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the protocol's instance while the member runs. The group begins another epoch with the same stack, and this
 * member's instance for it is created when the next version is available. The old version's instance stays until every
 * member has ended its epoch, so it holds everything that it has acknowledged for as long as any member may ask for it.
 * Group's thread.
 */
public final class ProtocolBundleUpdate implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(ProtocolBundleUpdate.class);
    private static final long RETRY_NANOS = 50_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final Epochs epochs;
    private final StackChange stackChange;
    private final TransportBundleUpdate transportUpdate;
    private final Map<ProtocolFactory, CompletableFuture<Boolean>> removals = new LinkedHashMap<>();
    private boolean isProposing;
    private long nextProposalNanos;

    public ProtocolBundleUpdate(
            MemberContext context,
            GroupState state,
            Membership membership,
            Epochs epochs,
            StackChange stackChange,
            TransportBundleUpdate transportUpdate) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.epochs = epochs;
        this.stackChange = stackChange;
        this.transportUpdate = transportUpdate;
    }

    /**
     * This version of a protocol is about to be removed.
     *
     * @param gone completes with true when no instance of it is left. If necessary, the member ends for that
     */
    void removing(ProtocolFactory factory, CompletableFuture<Boolean> gone) {
        if (!context.isServing()) {
            context.finish(End.MUST_REJOIN, "protocol '" + factory.type() + "' is being replaced here");
            return;
        }
        removals.put(factory, gone);
        if (!epochs.isRunning(factory) && epochs.uses(factory)) {
            // It was prepared for the next epoch, and is created again later.
            epochs.dropPrepared();
        }
        if (epochs.uses(factory)) {
            transportUpdate.announcePause(context.settings().replaceNanos());
        }
        tick(context.now());
        context.environment()
                .after(context.settings().replaceNanos() / 2, () -> context.execute(() -> giveUp(factory)));
    }

    /** Called at every tick, and when something may have changed. */
    public void tick(long nowNanos) {
        if (removals.isEmpty() || !context.isServing()) {
            return;
        }
        removals.entrySet().removeIf(each -> {
            boolean unused = !epochs.uses(each.getKey());
            if (unused) {
                each.getValue().complete(true);
            }
            return unused;
        });
        boolean runs = removals.keySet().stream().anyMatch(epochs::isRunning);
        if (runs && !isProposing && !epochs.isEnding() && nowNanos >= nextProposalNanos) {
            proposeEpoch();
        }
    }

    /** Proposes that the group continues in another epoch with the same stack. */
    private void proposeEpoch() {
        isProposing = true;
        CompletableFuture<Outcome<StackChangeResult>> outcome = new CompletableFuture<>();
        stackChange.proposeSameStack(outcome);
        outcome.thenAccept(decided -> context.execute(() -> {
            isProposing = false;
            nextProposalNanos = context.now() + RETRY_NANOS;
            if (!(decided instanceof Outcome.Done)) {
                LOG.info("group={} no epoch for the new version of the protocol yet: {}", context.name(), decided);
            }
        }));
    }

    private void giveUp(ProtocolFactory factory) {
        if (removals.containsKey(factory)) {
            LOG.warn(
                    "CONSORT-H604 group={} protocol={} can't be replaced in place: the group does not start a"
                            + " new epoch, or a member does not end the current one",
                    context.name(),
                    factory.type());
            transportUpdate.announcePause(0);
            context.finish(End.MUST_REJOIN, "protocol '" + factory.type() + "' can't be replaced in place");
        }
    }

    @Override
    public void joined(View view) {
        reportStandIn();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        reportStandIn();
    }

    /** Called when an epoch has begun. If a stand-in has begun it in place of the protocol, reports that. */
    private void reportStandIn() {
        absent().ifPresent(type -> {
            state.stallForUpdate(type);
            if (context.modules().isGivenUp(type)) {
                context.execute(() ->
                        membership.endUnlessAlone("protocol '" + type + "' was removed here after the vote for it"));
            }
        });
    }

    /**
     * The type of the protocol that a stand-in replaces now: at a member, or at a joiner, which would come into the
     * group with the stand-in.
     */
    Optional<String> absent() {
        ProtocolFactory runsOn = state.stack().factory();
        return runsOn instanceof ProtocolStandIn ? Optional.of(runsOn.type()) : Optional.empty();
    }

    /**
     * Replaces the stand-in of a protocol that is installed, if there is a stand-in.
     *
     * @param wasUnusable whether the protocol had failed, or was given up
     * @param back completes with true when it works, or is not needed
     */
    void installed(ProtocolFactory factory, boolean wasUnusable, CompletableFuture<Boolean> back) {
        boolean hasStandIn = absent().filter(factory.type()::equals).isPresent();
        if (context.isJoining() && (wasUnusable || hasStandIn && state.isDurable())) {
            context.finish(End.MUST_REJOIN, "protocol '" + factory.type() + "' was installed");
        }
        epochs.dropStandIn();
        if (context.hasEnded() || !hasStandIn) {
            back.complete(true);
            return;
        }
        Optional<String> clash = Optional.of(state.stack().factory().wire())
                .filter(wire -> !wire.equals(ProtocolStandIn.UNKNOWN))
                .flatMap(wire -> new ModuleVersion(factory.type(), factory.wire()).mismatch("protocol", wire));
        if (clash.isPresent()) {
            LOG.error("CONSORT-H605 group={} {}", context.name(), clash.get());
            back.complete(true);
            membership.endUnlessAlone(clash.get());
            return;
        }
        try {
            membership.replaceProtocol(context.now());
            transportUpdate.announcePause(0);
            back.complete(true);
        } catch (IllegalArgumentException e) {
            back.complete(true);
            membership.endUnlessAlone("the new version of protocol '" + factory.type()
                    + "' refuses the group's settings: " + e.getMessage());
        }
    }

    /** The member has ended, and with it all instances. */
    public void close() {
        removals.values().forEach(gone -> gone.complete(true));
        removals.clear();
    }
}
