package org.consort.host;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.StackChangeResult;
import org.consort.host.modules.ProtocolStandIn;
import org.consort.host.wire.ModuleVersion;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the protocol's machine while the member runs. The group begins another epoch with the same stack, and this member's machine for
 * it is created when the next version is available. The old version's machine stays until every member has ended its epoch, so it holds
 * everything that it has acknowledged for as long as any member may ask for it. Group's thread.
 */
final class ProtocolBundleUpdate {

    private static final Logger LOG = LoggerFactory.getLogger(ProtocolBundleUpdate.class);
    private static final long AGAIN_NANOS = 50_000_000L;

    private final LocalMember local;
    private final Map<ProtocolFactory, CompletableFuture<Boolean>> going = new LinkedHashMap<>();
    private boolean asking;
    private long askAgainNanos;

    ProtocolBundleUpdate(LocalMember local) {
        this.local = local;
    }

    /**
     * This version of a protocol is about to be removed.
     *
     * @param gone completes with true when no machine of it is left; with false if that is impossible
     */
    void goes(ProtocolFactory factory, CompletableFuture<Boolean> gone) {
        if (local.phase() != LocalMember.Phase.MEMBER) {
            local.finish(LocalMember.End.RENEWED, "protocol '" + factory.type() + "' is being replaced here");
            return;
        }
        going.put(factory, gone);
        local.membership.withdraw(factory);
        if (local.epochs.uses(factory)) {
            local.announcePause(local.host.settings().replaceNanos());
        }
        tick(local.now());
        local.host
                .environment()
                .after(local.host.settings().replaceNanos() / 2, () -> local.execute(() -> giveUp(factory)));
    }

    /** Called at every tick, and when something may have changed. */
    void tick(long nowNanos) {
        if (going.isEmpty() || local.phase() != LocalMember.Phase.MEMBER) {
            return;
        }
        going.entrySet().removeIf(each -> {
            boolean unused = !local.epochs.uses(each.getKey());
            if (unused) {
                each.getValue().complete(true);
            }
            return unused;
        });
        boolean runs = going.keySet().stream().anyMatch(local.epochs::isRunning);
        if (runs && !asking && !local.epochs.isEnding() && nowNanos >= askAgainNanos) {
            ask();
        }
    }

    /** Proposes that the group continues in another epoch with the same stack. */
    private void ask() {
        asking = true;
        CompletableFuture<Outcome<StackChangeResult>> outcome = new CompletableFuture<>();
        local.stackChange.restart(outcome);
        var unused = outcome.thenAccept(decided -> local.execute(() -> {
            asking = false;
            askAgainNanos = local.now() + AGAIN_NANOS;
            if (!(decided instanceof Outcome.Done)) {
                LOG.info("group={} no epoch for another version of the protocol yet: {}", local.name(), decided);
            }
        }));
    }

    private void giveUp(ProtocolFactory factory) {
        CompletableFuture<Boolean> gone = going.remove(factory);
        if (gone != null) {
            LOG.warn(
                    "CONSORT-H604 group={} protocol={} can't be replaced in place: the group orders no other epoch, or a member does not end this one",
                    local.name(),
                    factory.type());
            local.announcePause(0);
            gone.complete(false);
        }
    }

    /** Called when an epoch has begun. If a stand-in has begun it in place of the protocol, reports that. */
    void began() {
        absent().ifPresent(type -> {
            local.membership.replaces(type);
            if (local.host.modules().isGivenUp(type)) {
                local.execute(() -> vanish("protocol '" + type + "' was removed here after the vote for it"));
            }
        });
    }

    /**
     * The type of the protocol that a stand-in replaces now: at a member, or at a joiner, which would come into the group with the
     * stand-in.
     */
    Optional<String> absent() {
        ProtocolFactory runsOn = local.membership.stack().factory();
        return runsOn instanceof ProtocolStandIn ? Optional.of(runsOn.type()) : Optional.empty();
    }

    /**
     * Another version was added.
     *
     * @param back completes with true when it works, or is not needed
     */
    void comes(ProtocolFactory factory, CompletableFuture<Boolean> back) {
        local.epochs.dropStandIn();
        if (local.phase() == LocalMember.Phase.OVER
                || absent().filter(factory.type()::equals).isEmpty()) {
            back.complete(true);
            return;
        }
        Optional<String> clash = new ModuleVersion(factory.type(), factory.wire())
                .clash("protocol", local.membership.stack().factory().wire());
        if (clash.isPresent()) {
            LOG.error("CONSORT-H605 group={} {}", local.name(), clash.get());
            back.complete(true);
            vanish(clash.get());
            return;
        }
        try {
            local.membership.resume(local.now());
            local.announcePause(0);
            back.complete(true);
        } catch (IllegalArgumentException e) {
            back.complete(true);
            vanish("the next version of protocol '" + factory.type() + "' refuses the group's settings: "
                    + e.getMessage());
        }
    }

    /**
     * Ends this member without the protocol. The others are told that this incarnation is over for good, which is as good as proof of a
     * crash. The only member of a view stays, since the group's state would be lost with it.
     */
    void vanish(String why) {
        if (local.phase() == LocalMember.Phase.MEMBER && local.view().size() == 1) {
            local.host
                    .group()
                    .state(Group.State.BLOCKED, why + "; it stays, since no other member has the group's state");
            return;
        }
        local.finish(LocalMember.End.RENEWED, why);
    }

    /** The member has ended, and with it all machines. */
    void close() {
        going.values().forEach(gone -> gone.complete(true));
        going.clear();
    }
}
