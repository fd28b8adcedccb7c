package org.consort.host.member;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.MemberId;
import org.consort.host.admission.join.Sponsor;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.change.update.TransportBundleUpdate;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.CrashEvidence;
import org.slf4j.Logger;

/**
 * Applies a channel's link events to the {@link Peers}, and notifies the components that are waiting for a link. Runs
 * on the group's thread.
 */
final class LinkEvents {
    private static final Logger LOG = PlainTextLogger.of(LinkEvents.class);

    private final MemberContext context;
    private final Peers peers;
    private final FrameSender sender;
    private final Epochs epochs;
    private final Sponsor sponsor;
    private final TransportBundleUpdate transportUpdate;
    private final Supplier<Role> role;
    private final CrashListeners crashListeners;

    LinkEvents(
            MemberContext context,
            Peers peers,
            FrameSender sender,
            Epochs epochs,
            Sponsor sponsor,
            TransportBundleUpdate transportUpdate,
            Supplier<Role> role) {
        this.context = context;
        this.peers = peers;
        this.sender = sender;
        this.epochs = epochs;
        this.sponsor = sponsor;
        this.transportUpdate = transportUpdate;
        this.role = role;
        this.crashListeners = new CrashListeners(context);
    }

    CrashListeners crashListeners() {
        return crashListeners;
    }

    /** Called when the outgoing link to a node has come up. */
    void linkUp(MemberId peer, NetworkPath on) {
        Peer known = peers.find(peer);
        if (!on.outgoing(peer, true)) {
            return;
        }
        if (known == null || known.path() != on) {
            epochs.otherLink(peer, on, true, context.now());
            return;
        }
        known.linkUp();
        crashListeners.linked(peer);
        transportUpdate.linked(peer);
        peers.markDirty();
        sponsor.linked(peer, context.now());
        role.get().linkUp(known, context.now());
    }

    /** Called when the incoming link from a node has come up. */
    void inboundUp(MemberId peer, NetworkPath on) {
        peers.inbound(peer, on, true);
        crashListeners.linked(peer);
        role.get().inboundUp(context.now());
    }

    /** Sends the queued host frames when the link to a node has room again. */
    void writable(MemberId peer, NetworkPath on) {
        Peer known = peers.find(peer);
        if (known != null && known.path() == on) {
            sender.flush(known, context.now());
        }
    }

    /**
     * Records a channel's evidence of a crash. Returns true if the evidence is new and relevant, so that it has to be
     * passed to {@link #crashed}.
     */
    boolean isNewCrash(MemberId peer, NetworkPath on, CrashEvidence evidence) {
        Peer known = context.hasEnded() ? null : peers.find(peer);
        if (known == null || !known.isAway()) {
            on.refusedBy(peer);
        }
        if (known == null || known.path() != on) {
            return false;
        }
        if (known.isAway() && evidence == CrashEvidence.PORT_CLOSED) {
            LOG.info("group={} member={} has closed its port as announced", context.name(), peer);
            return false;
        }
        if (!known.hasCrashed()) {
            LOG.info("group={} member={} crashed={}", context.name(), peer, evidence);
        }
        return !known.hasCrashed();
    }

    /** Called when nothing listens at an address that this member dials. */
    void connectionRefused(String address, NetworkPath on) {
        for (Peer peer : peers.all()) {
            if (peer.path() == on && peer.address().equals(address) && !peer.isAway()) {
                crashListeners.connectionRefused(peer);
            }
        }
    }

    /** Called when the outgoing link to a node has broken. */
    void linkDown(MemberId peer, NetworkPath on) {
        on.outgoing(peer, false);
        lost(peer, on, Peer::linkDown);
    }

    /** Called when the incoming link from a node has broken. */
    void inboundDown(MemberId peer, NetworkPath on) {
        context.markActive();
        peers.inbound(peer, on, false);
    }

    void crashed(MemberId peer, NetworkPath on, CrashEvidence evidence) {
        if (evidence == CrashEvidence.PORT_CLOSED) {
            crashListeners.portClosed(peer);
        }
        lost(peer, on, evidence == CrashEvidence.PORT_CLOSED ? Peer::connectionRefused : peers::crashed);
    }

    private void lost(MemberId peer, NetworkPath on, Consumer<Peer> event) {
        context.markActive();
        Peer known = peers.find(peer);
        if (known == null || known.path() != on) {
            epochs.otherLink(peer, on, false, context.now());
            return;
        }
        event.accept(known);
        peers.markDirty();
    }
}
