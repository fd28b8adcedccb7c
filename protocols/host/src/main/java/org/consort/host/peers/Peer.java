package org.consort.host.peers;

import org.consort.MemberId;
import org.consort.host.network.NetworkPath;
import org.consort.host.peers.SilenceDetector.Sign;
import org.consort.host.wire.CrashReport;
import org.jspecify.annotations.Nullable;

/**
 * What this member knows about another node: its address, its links, and why it stays connected to it. Group's thread.
 */
public final class Peer {

    public final MemberId id;
    /** The network path that it is reached over. */
    public NetworkPath path;

    public String address = "";
    public boolean outUp;
    public boolean inUp;
    /** Its process has ended. */
    public boolean crashed;
    /** Its port refuses connections: it has probably crashed, but a firewall can cause this too. */
    public boolean refuses;
    /** Its crash report, if that has arrived. */
    @Nullable
    public CrashReport report;
    /** It is dead, and did not take part in any decision without this member. */
    public boolean diedInContact;
    /** It has announced that it closes its port for a while. */
    public boolean away;

    /** In the view. */
    public boolean member;
    /** Was in the view and left it without proof of its death: it may be alive on the other side of a partition. */
    public boolean departed;
    /** Was in the view that this member was in before. */
    public boolean left;
    /** Left the view, and is kept only until it has gone itself. */
    boolean parting;
    /** Until when it is kept for another reason: it is joining, or it is the sponsor. */
    long leaseUntilNanos = Long.MIN_VALUE;

    @Nullable
    public Sign sign;

    /** The host's frames that wait for room on the link to it. */
    public final Outbox outbox = new Outbox();

    /** It has sent direct messages before it was in this member's view. */
    public boolean sentDirectEarly;

    /** The epoch that it is known to be in, at least. */
    public long epoch;

    /** Line and number of the view that its last heartbeat reported; 0 if none has reported one. */
    public long viewLine;

    public long viewNumber;

    public long lastSentNanos = Long.MIN_VALUE / 2;
    public long lastHeartbeatNanos = Long.MIN_VALUE / 2;
    public long complaintUntilNanos = Long.MIN_VALUE;
    public long accusesUsUntilNanos = Long.MIN_VALUE;
    /** Until when it counts as a member that suspects another one, or that another one suspects. */
    public long disputedUntilNanos = Long.MIN_VALUE;
    /** The time from which it is suspected, because a model has ejected it. */
    public long ejectedFromNanos = Long.MAX_VALUE;

    /** See {@link ResponseTimeout}; both are 0 until it has reported. */
    long responseNanos;

    long roundTripNanos;

    public long slowUntilNanos = Long.MIN_VALUE;

    /** If it is the first seed: how many probes were due since its last frame. */
    private int silentProbes;

    public boolean reportedUp;
    public boolean reportedSuspect;
    public boolean reportedCrashed;
    public boolean reportedInContact;
    public boolean reportedNeverEntered;

    Peer(MemberId id, NetworkPath path) {
        this.id = id;
        this.path = path;
    }

    /** A probe of the first seed is due. Returns true if a recent frame makes it unnecessary: a link can stay up after a loss of power. */
    public boolean skipsProbe() {
        return member && outUp && isAlive() && silentProbes++ < 2;
    }

    /** A frame has arrived from it. */
    public void heard() {
        silentProbes = 0;
        Sign watched = sign;
        if (watched != null) {
            watched.alive();
        }
    }

    /** It has reported that it is in this view. */
    public void setView(long line, long number) {
        viewLine = line;
        viewNumber = number;
    }

    /** The protocol knows nothing about it. */
    public void resetReported() {
        reportedUp = false;
        reportedSuspect = false;
        reportedCrashed = false;
        reportedInContact = false;
        reportedNeverEntered = false;
    }

    /** Whether it died before it had entered the view that it is in. */
    public boolean hasNeverEntered() {
        CrashReport last = report;
        return last != null && last.isOfJoiner();
    }

    /** Whether it can't answer now, as far as this member knows. */
    public boolean isGone() {
        return crashed || refuses;
    }

    /** Whether it answers, as far as this member knows. */
    public boolean isAlive() {
        return inUp && !isGone() && !reportedSuspect;
    }

    /** Whether it still answers at another address than a node of the same name. That node is a copy of its home, and not its next incarnation. */
    public boolean isAliveBeside(Peer other) {
        return isAlive() && !address.equals(other.address);
    }

    boolean wanted(long nowNanos) {
        return member || departed || leaseUntilNanos > nowNanos;
    }
}
