package org.consort.host.kernel.peers;

import java.util.EnumSet;
import java.util.Set;
import org.consort.MemberId;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.kernel.peers.SilenceDetector.Liveness;
import org.jspecify.annotations.Nullable;

/**
 * What this member knows about another node: its role, its links, and the evidence of its failure. Other packages
 * report events to it, and only {@link Peers} changes its role. Group's thread.
 */
public final class Peer {

    /** Why this member stays connected to the node. */
    private enum Role {
        /** Only for a limited time: it is joining, a sponsor, or a former member. */
        CONTACT,
        /** It is in the view. */
        MEMBER,
        /** It has left the view, and is kept until it closes its link or its time is up. */
        LEAVING,
        /** It was excluded without proof of its death, and may be alive on the other side of a partition. */
        DEPARTED
    }

    /** What the protocol may have been told about a member. */
    public enum Fact {
        LINK_UP,
        SUSPECTED,
        CRASHED,
        DIED_IN_CONTACT,
        NEVER_ENTERED
    }

    public final MemberId id;

    /** The host's frames that wait for room on the link to it. */
    final Outbox outbox = new Outbox();

    // Owned by the FailureDetector.
    @Nullable
    Liveness sign;

    long complaintUntilNanos = Long.MIN_VALUE;
    long accusesUsUntilNanos = Long.MIN_VALUE;
    /** Until when it counts as a member that suspects another one, or that another one suspects. */
    long disputedUntilNanos = Long.MIN_VALUE;

    // Owned by the ResponseTimeout; both are 0 until it has reported.
    long responseNanos;
    long roundTripNanos;

    private final Set<Fact> reported = EnumSet.noneOf(Fact.class);
    private Role role = Role.CONTACT;
    private boolean wasMember;
    private long keptUntilNanos = Long.MIN_VALUE;
    private NetworkPath path;
    private String address = "";
    private boolean isOutboundUp;
    private boolean isInboundUp;
    private long lastSentNanos = Long.MIN_VALUE / 2;
    private long lastHeartbeatNanos = Long.MIN_VALUE / 2;
    /** If it is the first seed: how many probes were due since its last frame. */
    private long silentProbes;

    private long receivedFrames;

    private boolean hasCrashed;
    private boolean refusesConnections;
    private boolean hasDiedInContact;
    private @Nullable CrashReport crashReport;
    private long ejectedFromNanos = Long.MAX_VALUE;
    private long epoch;
    private long viewTimeline;
    private long viewNumber;
    private long slowUntilNanos = Long.MIN_VALUE;
    private boolean isAway;
    private boolean hasSentDirectEarly;

    Peer(MemberId id, NetworkPath path) {
        this.id = id;
        this.path = path;
    }

    // ---- its role

    void enteredView() {
        role = Role.MEMBER;
    }

    /** Returns true if it did not leave voluntarily, as far as this member knows. */
    boolean leftView(long nowNanos, long graceNanos) {
        boolean hasFailed = isSuspected() || hasCrashed || disputedUntilNanos > nowNanos || isEjected();
        // The protocol's last frames to it, especially the one that excludes it, must still arrive.
        keepUntil(nowNanos + graceNanos);
        role = isSuspected() && !hasCrashed ? Role.DEPARTED : Role.LEAVING;
        wasMember = true;
        slowUntilNanos = Long.MIN_VALUE;
        resetReported();
        return hasFailed;
    }

    /** This member was forced onto a new timeline. */
    void leftBehind() {
        if (!isMember()) {
            role = hasCrashed ? Role.CONTACT : Role.DEPARTED;
        }
    }

    void keepUntil(long untilNanos) {
        keptUntilNanos = Math.max(keptUntilNanos, untilNanos);
        if (role == Role.LEAVING) {
            role = Role.CONTACT;
        }
    }

    /** If it has departed, this member stops looking for it. */
    void giveUp() {
        if (hasDeparted()) {
            role = Role.CONTACT;
        }
    }

    boolean isWanted(long nowNanos) {
        return isMember() || hasDeparted() || keptUntilNanos > nowNanos;
    }

    public boolean isMember() {
        return role == Role.MEMBER;
    }

    /** Whether it is out of the view, but may be alive on the other side of a partition. */
    public boolean hasDeparted() {
        return role == Role.DEPARTED;
    }

    /** Whether it has left a view of this member. */
    public boolean wasMember() {
        return wasMember;
    }

    // ---- its links

    /** Links to it, unless the address is empty or known already. */
    void connect(NetworkPath over, String to) {
        if (path != over && !to.isEmpty()) {
            path.disconnect(id);
            // A closed port on the old path proves nothing on this one.
            refusesConnections = false;
            usePath(over, "");
        }
        isInboundUp = path.leadsFrom(id);
        if (!to.isEmpty() && !to.equals(address)) {
            address = to;
            path.connect(id, to);
        }
    }

    /** Uses another path, and leaves the links of the old one as they are. */
    void migrate(NetworkPath over, String to) {
        usePath(over, to);
        over.connect(id, to);
    }

    private void usePath(NetworkPath over, String to) {
        path = over;
        address = to;
        isOutboundUp = over.leadsTo(id);
        isInboundUp = over.leadsFrom(id);
        refusesConnections |= over.isRefusedBy(id);
        outbox.clear();
    }

    public void linkUp() {
        isOutboundUp = true;
        refusesConnections = false;
        // It is alive after all. If it is not a member, no crash was reported to a protocol.
        hasCrashed &= isMember();
    }

    public void linkDown() {
        isOutboundUp = false;
        outbox.clear();
    }

    void inboundChanged(boolean up) {
        isInboundUp = up;
        refusesConnections &= !up;
        if (role == Role.LEAVING && !up) {
            keptUntilNanos = Long.MIN_VALUE;
        }
    }

    void frameSent(long nowNanos) {
        lastSentNanos = nowNanos;
    }

    public void heartbeatSent(long nowNanos) {
        lastHeartbeatNanos = nowNanos;
    }

    /** A frame has arrived from it. */
    public void frameReceived() {
        silentProbes = 0;
        receivedFrames++;
        Liveness watched = sign;
        if (watched != null) {
            watched.alive();
        }
    }

    /**
     * A probe of the first seed is due. Returns true if a recent frame makes it unnecessary: a link can stay up after a
     * loss of power.
     *
     * @param periods how many probes were due since the last call
     */
    public boolean skipsProbe(long periods) {
        silentProbes += silentProbes == 0 ? 1 : periods;
        return isMember() && isOutboundUp && isAlive() && silentProbes <= 2;
    }

    public long receivedFrames() {
        return receivedFrames;
    }

    public NetworkPath path() {
        return path;
    }

    /** Its address on that path; empty if unknown. */
    public String address() {
        return address;
    }

    public boolean isOutboundUp() {
        return isOutboundUp;
    }

    public boolean isInboundUp() {
        return isInboundUp;
    }

    public long lastSentNanos() {
        return lastSentNanos;
    }

    public long lastHeartbeatNanos() {
        return lastHeartbeatNanos;
    }

    // ---- evidence of its failure

    /** It has probably crashed, but a firewall can cause this too. */
    public void connectionRefused() {
        refusesConnections = true;
    }

    void crashed() {
        hasCrashed = true;
        giveUp();
    }

    public void crashReported(CrashReport report) {
        crashReport = report;
    }

    /** Its crash report shows that it took part in no decision without this member. */
    public void diedInContact() {
        hasDiedInContact = true;
    }

    /** A model has ejected it. It is suspected unless it leaves by this time. */
    public void ejected(long deadlineNanos) {
        ejectedFromNanos = deadlineNanos;
    }

    public boolean isEjected() {
        return ejectedFromNanos != Long.MAX_VALUE;
    }

    boolean isEjectionOverdue(long nowNanos) {
        return ejectedFromNanos <= nowNanos;
    }

    public boolean refusesConnections() {
        return refusesConnections;
    }

    /** Whether there is proof that its process has ended. */
    public boolean hasCrashed() {
        return hasCrashed;
    }

    public @Nullable CrashReport crashReport() {
        return crashReport;
    }

    public boolean hasDiedInContact() {
        return hasDiedInContact;
    }

    /** Whether it died before it had entered the view that it is in. */
    public boolean hasNeverEntered() {
        return crashReport != null && crashReport.isOfJoiner();
    }

    /** Whether it can't answer now, as far as this member knows. */
    public boolean isGone() {
        return hasCrashed || refusesConnections;
    }

    /** Whether it answers, as far as this member knows. */
    public boolean isAlive() {
        return isInboundUp && !isGone() && !isSuspected();
    }

    /**
     * Whether it still answers at another address than a node of the same name. That node is a copy of its home, and
     * not its next incarnation.
     */
    public boolean isAliveBeside(Peer other) {
        return isAlive() && !address.equals(other.address);
    }

    // ---- what it has reported

    /** It is in this epoch, or in a later one. */
    public void reachedEpoch(long reached) {
        epoch = reached;
    }

    public long epoch() {
        return epoch;
    }

    /** It has reported that it is in this view. */
    public void setView(long timeline, long number) {
        viewTimeline = timeline;
        viewNumber = number;
    }

    /** 0 until it has reported a view. */
    public long viewTimeline() {
        return viewTimeline;
    }

    public long viewNumber() {
        return viewNumber;
    }

    /** It can't keep up. The notice expires at this time. */
    public void announcedSlow(long untilNanos) {
        slowUntilNanos = untilNanos;
    }

    public boolean isSlow(long nowNanos) {
        return slowUntilNanos > nowNanos;
    }

    /** It closes its port for a while, or has opened it again. */
    public void announcedAway(boolean away) {
        isAway = away;
    }

    public boolean isAway() {
        return isAway;
    }

    public boolean isPausing(long nowNanos) {
        return sign != null && sign.isPausing(nowNanos);
    }

    /** It has sent direct messages before it was in this member's view. */
    public void sentDirectEarly() {
        hasSentDirectEarly = true;
    }

    public boolean hasSentDirectEarly() {
        return hasSentDirectEarly;
    }

    // ---- what the protocol knows

    /** Records whether a fact holds. Returns true if that is a change, which the caller must report to the protocol. */
    public boolean markReported(Fact fact, boolean holds) {
        return holds ? reported.add(fact) : reported.remove(fact);
    }

    public boolean isReported(Fact fact) {
        return reported.contains(fact);
    }

    public boolean isSuspected() {
        return isReported(Fact.SUSPECTED);
    }

    /** The protocol knows nothing about it. */
    public void resetReported() {
        reported.clear();
    }
}
