package org.consort.links;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A channel's state for one incarnation of another member: the outgoing link, the incoming link, and any evidence that
 * the member has crashed.
 *
 * <p>A refused connection is evidence of a crash only if the process is known to have held the port before. So a link
 * must have been up, it must have broken without a goodbye message, and no link may be up in the other direction. Both
 * kinds of evidence, a closed port and a new incarnation, are reported only after everything that the dead member sent
 * has been read.
 */
final class LinkPeer implements Reconnector.Owner {

    private static final int MAX_REASONS = 4;
    private static final Logger LOG = PlainTextLogger.of(LinkPeer.class);

    private final MemberId id;
    private final Shared shared;
    private final GuardedHandler handler;
    private final Set<CrashEvidence> reportedEvidence = EnumSet.noneOf(CrashEvidence.class);
    private @Nullable Reconnector reconnector;
    private @Nullable InboundLink inbound;
    private @Nullable OutboundLink outbound;
    private @Nullable ConnectFailure lastRefusal;
    /**
     * The first few distinct reasons why connection attempts have failed since the last link was up. Each reason is
     * logged once.
     */
    private final Set<String> reasons = new HashSet<>();

    private boolean wasConnected;
    private boolean goodbye;
    private boolean dirty;
    private long readsWhenSuperseded = -1;

    /** The state that all peers of one group share. */
    record Shared(
            String transport, String group, boolean crashEvidence, GuardedHandler handler, EventLoopThread thread) {}

    LinkPeer(MemberId id, Shared shared) {
        this.id = id;
        this.shared = shared;
        this.handler = shared.handler();
    }

    MemberId id() {
        return id;
    }

    @Nullable
    Reconnector reconnector() {
        return reconnector;
    }

    /** The link to the member, if it is up. */
    @Nullable
    OutboundLink outbound() {
        return outbound;
    }

    /** The link from the member, if it is up. */
    @Nullable
    InboundLink inbound() {
        return inbound;
    }

    /** True if this peer can be removed: it is not dialled, and there is no link from it. */
    boolean isUnused() {
        return reconnector == null && inbound == null;
    }

    /** Makes the incoming link switch to new memory, so that it no longer shares a slab with any delivered frame. */
    void releaseSlabs() {
        if (inbound != null) {
            inbound.releaseSlabs();
        }
    }

    /** Marks the outgoing link as needing a {@link #flush}. Returns false if it was already marked. */
    boolean markDirty() {
        boolean first = !dirty;
        dirty = true;
        return first;
    }

    /** Sends what was offered, unless the link has broken since. */
    void flush() {
        dirty = false;
        if (outbound != null) {
            outbound.flush();
        }
    }

    /** Notifies the stall detection that frames were offered to the outgoing link. */
    void sent() {
        if (reconnector != null) {
            reconnector.sent();
        }
    }

    void dialWith(@Nullable Reconnector wanted) {
        reconnector = wanted;
        lastRefusal = null;
        reasons.clear();
    }

    /** Stops dialling, and returns the outgoing link if there is one. The caller owns the link from now on. */
    @Nullable
    OutboundLink giveUpOutbound() {
        OutboundLink last = reconnector == null ? null : reconnector.stop();
        reconnector = null;
        outbound = null;
        return last;
    }

    private void established() {
        wasConnected = true;
        goodbye = false;
        reportedEvidence.clear();
    }

    @Override
    public void up(OutboundLink link) {
        established();
        lastRefusal = null;
        reasons.clear();
        outbound = link;
        dirty = false;
        link.exchange().ifPresent(exchange -> exchange.established(id));
        handler.linkUp(id);
        shared.thread().scheduleBurstEnd();
    }

    @Override
    public void down(String why, boolean saidGoodbye) {
        outbound = null;
        goodbye |= saidGoodbye;
        handler.linkDown(id, why);
        shared.thread().scheduleBurstEnd();
    }

    @Override
    public void writable() {
        handler.writable(id);
        shared.thread().scheduleBurstEnd();
    }

    @Override
    public void refused(ConnectFailure refusal, Optional<MemberId> who, String why) {
        checkCrashEvidence(refusal, who);
        boolean isNew = reasons.size() < MAX_REASONS && reasons.add(why);
        if (isNew || refusal != lastRefusal) {
            lastRefusal = refusal;
            String address = reconnector == null ? "" : reconnector.address();
            LOG.info(
                    "transport={} group={} {} at {} cannot be reached: {}, {}; retrying",
                    shared.transport(),
                    shared.group(),
                    id,
                    address,
                    refusal,
                    why);
            handler.refused(address, refusal, why);
        }
        shared.thread().scheduleBurstEnd();
    }

    private void checkCrashEvidence(ConnectFailure refusal, Optional<MemberId> who) {
        if (!shared.crashEvidence()) {
            return;
        }
        if (who.isPresent() && who.get().succeeds(id)) {
            onLaterIncarnation();
        } else if (!goodbye && refusal == ConnectFailure.NOBODY && wasConnected && inbound == null) {
            reportCrash(CrashEvidence.PORT_CLOSED);
            if (reconnector != null) {
                reconnector.reconnectSlowly();
            }
        }
    }

    /**
     * Reports the crash of this peer after a later incarnation has answered at its address. The last frames of the
     * earlier incarnation may still be waiting to be read, and the evidence must follow them. So the crash is reported
     * when the incoming link from the earlier incarnation has broken, or when nothing was received on that link between
     * two such answers. In the second case the peer's machine has died, and the link would never break by itself.
     */
    private void onLaterIncarnation() {
        InboundLink last = inbound;
        if (last != null && last.reads() != readsWhenSuperseded) {
            readsWhenSuperseded = last.reads();
            return;
        }
        if (last != null) {
            inbound = null;
            last.drop();
            handler.inboundDown(id, "a later incarnation of this member answers");
        }
        reportCrash(CrashEvidence.NEW_INCARNATION);
    }

    private void reportCrash(CrashEvidence evidence) {
        if (reportedEvidence.add(evidence)) {
            LOG.info("transport={} group={} {} crashed: {}", shared.transport(), shared.group(), id, evidence);
            handler.crashed(id, evidence);
        }
    }

    /** Registers a new incoming link from this peer, which replaces the previous link if there is one. */
    void inboundUp(InboundLink link) {
        if (inbound != null) {
            inbound.drop();
            handler.inboundDown(id, "replaced by a new link");
        }
        inbound = link;
        readsWhenSuperseded = -1;
        established();
        link.exchange().ifPresent(exchange -> exchange.established(id));
        handler.inboundUp(id);
        if (reconnector != null) {
            reconnector.dialSoon();
        }
        shared.thread().scheduleBurstEnd();
    }

    /** Closes the incoming link from this peer, because the peer has sent invalid data. */
    void cut(InboundLink link, String why) {
        if (inbound == link) {
            link.drop();
            inboundDown(link, why);
        }
    }

    void onGoodbye() {
        goodbye = true;
    }

    /** Handles a break of the incoming link from this peer. */
    void inboundDown(InboundLink link, String why) {
        if (inbound != link) {
            return;
        }
        inbound = null;
        if (reconnector != null && !goodbye) {
            reconnector.dialEagerly();
        }
        handler.inboundDown(id, why);
        shared.thread().scheduleBurstEnd();
    }
}
