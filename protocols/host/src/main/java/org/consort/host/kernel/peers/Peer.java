package org.consort.host.kernel.peers;

import java.util.EnumSet;
import java.util.Set;
import org.consort.MemberId;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.kernel.peers.SilenceDetector.Liveness;
import org.jspecify.annotations.Nullable;

/**
 * This member's record of another node: the node's role, the state of its links, the evidence of its failure, and what
 * it has reported. Other packages report events to this record, but only {@link Peers} changes its role. Used on the
 * group's thread.
 */
public final class Peer {

    /** The reason why this member stays connected to the peer node. */
    private enum Role {
        /** The node is connected only for a limited time, because it is a joiner, a sponsor, or a former member. */
        CONTACT,
        /** The peer is a member of the current view. */
        MEMBER,
        /** The node has left the view, and stays connected until it closes its link or the grace period ends. */
        LEAVING,
        /** The node was excluded without proof of its death, and may be alive on the other side of a partition. */
        DEPARTED
    }

    /** The facts about a member that can be reported to the protocol. */
    public enum Fact {
        LINK_UP,
        SUSPECTED,
        CRASHED,
        DIED_IN_CONTACT,
        NEVER_ENTERED
    }

    public final MemberId id;

    /** The host's frames that are waiting for room on the link to this peer. */
    final Outbox outbox = new Outbox();

    // The FailureDetector uses these fields. The first holds the peer's liveness record, which Peers sets and clears.
    @Nullable
    Liveness sign;

    long complaintUntilNanos = Long.MIN_VALUE;
    long accusesUsUntilNanos = Long.MIN_VALUE;
    /**
     * The time until which this peer counts as involved in a suspicion, because it suspects another member or another
     * member suspects it.
     */
    long disputedUntilNanos = Long.MIN_VALUE;

    // Owned by the ResponseTimeout. Both fields are 0 until the peer's first report.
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
    /** If this peer is the first seed, the number of probe periods since its last frame. */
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
    private boolean hasAnnouncedLeave;
    private boolean hasSentDirectEarly;

    Peer(MemberId id, NetworkPath path) {
        this.id = id;
        this.path = path;
    }

    // ---- the peer's role

    void enteredView() {
        role = Role.MEMBER;
    }

    /**
     * Records that this peer is no longer in the view. Returns true if it did not leave voluntarily, as far as this
     * member knows.
     */
    boolean leftView(long nowNanos, long graceNanos) {
        boolean hasFailed = isSuspected() || hasCrashed || disputedUntilNanos > nowNanos || isEjected();
        // The link is kept for a while, because the protocol's last frames to the peer, especially the frame that
        // excludes it, must still arrive.
        keepUntil(nowNanos + graceNanos);
        role = isSuspected() && !hasCrashed ? Role.DEPARTED : Role.LEAVING;
        wasMember = true;
        slowUntilNanos = Long.MIN_VALUE;
        resetReported();
        return hasFailed;
    }

    /**
     * Marks a live non-member as departed after this member was forced onto a new timeline, because the peer may still
     * be on the old timeline.
     */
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

    /**
     * If this peer was excluded without proof of its death, stops searching for it and treats it as an ordinary
     * contact.
     */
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

    /** Returns true if this peer is out of the view, but may be alive on the other side of a partition. */
    public boolean hasDeparted() {
        return role == Role.DEPARTED;
    }

    /** Returns true if this peer was once in this member's view, and has left it. */
    public boolean wasMember() {
        return wasMember;
    }

    // ---- the peer's links

    /** Opens a link to this peer over the given path, unless the address is empty or unchanged. */
    void connect(NetworkPath over, String to) {
        if (path != over && !to.isEmpty()) {
            path.disconnect(id);
            // A closed port on the old path proves nothing about the new path.
            refusesConnections = false;
            usePath(over, "");
        }
        isInboundUp = path.leadsFrom(id);
        if (!to.isEmpty() && !to.equals(address)) {
            address = to;
            path.connect(id, to);
        }
    }

    /** Switches this peer to another path, and leaves the links on the old path open. */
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
        // The peer is alive after all. The crash flag can only be cleared for a non-member, whose crash was not
        // reported to any protocol.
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

    /** Records that a frame has arrived from this peer, which is a sign of life. */
    public void frameReceived() {
        silentProbes = 0;
        receivedFrames++;
        Liveness watched = sign;
        if (watched != null) {
            watched.alive();
        }
    }

    /**
     * Returns true if a due probe of this peer, which is the first seed, can be skipped because a frame has arrived
     * recently. An open link is not enough, because a link can stay up after the peer has lost power.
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

    /** Returns this peer's address on its current path, or an empty string if it is unknown. */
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

    // ---- evidence of the peer's failure

    /**
     * Records that this peer's port refuses connections. The peer has probably crashed, but a firewall can cause this
     * too.
     */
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

    /** Records that this peer's crash report shows that it took part in no decision without this member. */
    public void diedInContact() {
        hasDiedInContact = true;
    }

    /** Records that a model has ejected this peer. It is suspected unless it leaves by the given deadline. */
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

    /** Returns true if there is proof that this peer's process has ended. */
    public boolean hasCrashed() {
        return hasCrashed;
    }

    public @Nullable CrashReport crashReport() {
        return crashReport;
    }

    public boolean hasDiedInContact() {
        return hasDiedInContact;
    }

    /** Returns true if this peer died as a joiner, before it had entered the view that lists it. */
    public boolean hasNeverEntered() {
        return crashReport != null && crashReport.isOfJoiner();
    }

    /** Returns true if this peer has crashed or refuses connections, so that it can't answer now. */
    public boolean isGone() {
        return hasCrashed || refusesConnections;
    }

    /** Returns true if this peer is connected and responsive, as far as this member knows. */
    public boolean isAlive() {
        return isInboundUp && !isGone() && !isSuspected();
    }

    /**
     * Returns true if this peer is still alive at a different address than the given node with the same name. That node
     * then runs on a copy of this peer's home directory, and is not its next incarnation.
     */
    public boolean isAliveBeside(Peer other) {
        return isAlive() && !address.equals(other.address);
    }

    // ---- what the peer has reported

    /** Records that this peer has reached at least the given epoch. */
    public void reachedEpoch(long reached) {
        epoch = reached;
    }

    public long epoch() {
        return epoch;
    }

    /** Records the view that this peer has reported to be in. */
    public void setView(long timeline, long number) {
        viewTimeline = timeline;
        viewNumber = number;
    }

    /** Returns the timeline of the view that this peer has last reported, or 0 if it has reported none. */
    public long viewTimeline() {
        return viewTimeline;
    }

    public long viewNumber() {
        return viewNumber;
    }

    /** Records this peer's notice that its callbacks can't keep up. The notice expires at the given time. */
    public void announcedSlow(long untilNanos) {
        slowUntilNanos = untilNanos;
    }

    public boolean isSlow(long nowNanos) {
        return slowUntilNanos > nowNanos;
    }

    /** Records this peer's announcement that it closes its port for a while, or has reopened it. */
    public void announcedAway(boolean away) {
        isAway = away;
    }

    public boolean isAway() {
        return isAway;
    }

    /** Records this peer's notice that it leaves at its own request. */
    public void announcedLeave() {
        hasAnnouncedLeave = true;
    }

    public boolean hasAnnouncedLeave() {
        return hasAnnouncedLeave;
    }

    public boolean isPausing(long nowNanos) {
        return sign != null && sign.isPausing(nowNanos);
    }

    /** Records that this peer has sent direct messages before it was in this member's view. */
    public void sentDirectEarly() {
        hasSentDirectEarly = true;
    }

    public boolean hasSentDirectEarly() {
        return hasSentDirectEarly;
    }

    // ---- what was reported to the protocol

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

    /** Clears all reported facts, because the protocol no longer has any information about this peer. */
    public void resetReported() {
        reported.clear();
    }
}
