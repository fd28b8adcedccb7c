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
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;

/**
 * Replaces the protocol instance with one from a new version of its bundle while the member runs. The group begins a
 * new epoch with the same stack, and this member creates its instance for that epoch when the new version is available.
 * The old version's instance stays until every member has ended the old epoch, so that everything it has acknowledged
 * remains available for as long as any member may ask for it. Runs on the group's thread.
 */
public final class ProtocolBundleUpdate implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(ProtocolBundleUpdate.class);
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
     * Starts releasing a version of a protocol whose bundle is about to be removed.
     *
     * @param gone completes with true when no instance of that version is left. If necessary, the member ends to
     *     achieve that
     */
    void removing(ProtocolFactory factory, CompletableFuture<Boolean> gone) {
        if (!context.isServing()) {
            context.finish(End.MUST_REJOIN, "protocol '" + factory.type() + "' is being replaced here");
            return;
        }
        removals.put(factory, gone);
        if (!epochs.isRunning(factory) && epochs.uses(factory)) {
            // The instance was only prepared for the next epoch, and can be created again later.
            epochs.dropPrepared();
        }
        if (epochs.uses(factory)) {
            transportUpdate.announcePause(context.settings().timing().replaceNanos());
        }
        tick(context.now());
        context.environment()
                .after(context.settings().timing().replaceNanos() / 2, () -> context.execute(() -> giveUp(factory)));
    }

    /**
     * Completes the removal of versions that are no longer used, and proposes a new epoch while an outdated version
     * still runs. Called at every tick, and whenever that may have changed.
     */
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
        context.modules().forgetRejection(state.stack().factory());
        reportStandIn();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        reportStandIn();
    }

    /**
     * Reports the group as stalled if the current epoch runs on a stand-in because the protocol is missing. Called when
     * this member has joined or begun an epoch.
     */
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
     * Returns the type of the protocol that is currently replaced by a stand-in, or empty if there is no stand-in. That
     * applies both to a member and to a joiner, which would enter the group with the stand-in.
     */
    Optional<String> absent() {
        ProtocolFactory runsOn = state.stack().factory();
        return runsOn instanceof ProtocolStandIn ? Optional.of(runsOn.type()) : Optional.empty();
    }

    /**
     * Replaces the stand-in, if there is one, with an instance of the protocol version that is now installed.
     *
     * @param wasUnusable whether the protocol had failed, or was given up
     * @param back completes with true when the new version runs, or is not needed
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
            reject(factory, clash.get(), back);
            return;
        }
        try {
            membership.replaceProtocol(context.now());
            transportUpdate.announcePause(0);
            back.complete(true);
        } catch (IllegalArgumentException e) {
            reject(
                    factory,
                    "the new version of protocol '" + factory.type() + "' refuses the group's settings: "
                            + e.getMessage(),
                    back);
        }
    }

    /** Rejects a version that has not started. The stand-in stays for the next version, if one is installed. */
    private void reject(ProtocolFactory factory, String why, CompletableFuture<Boolean> back) {
        boolean hasFallback = context.modules().reject(factory, why);
        back.complete(true);
        if (!hasFallback) {
            membership.endUnlessAlone(why);
        }
    }

    /** Completes all pending removals. Called when the member has ended, and with it all protocol instances. */
    public void close() {
        removals.values().forEach(gone -> gone.complete(true));
        removals.clear();
    }
}
