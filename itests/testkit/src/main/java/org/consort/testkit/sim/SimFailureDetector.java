package org.consort.testkit.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * The failure detector of one process. It suspects members that have been silent for a while, whether or not they are
 * alive, and passes crash evidence to the protocol. It also detects, after a delay, that the group has continued
 * without this process.
 */
final class SimFailureDetector {

    private static final long TICK_NANOS = 30 * VirtualClock.MILLI;
    private static final long STALE_NANOS = 400 * VirtualClock.MILLI;

    private final ProtocolSim sim;
    private final MinimalHost host;
    private final long timeoutNanos;
    private final Map<MemberId, Long> heardAt = new HashMap<>();
    private final Map<MemberId, Long> forcedUntil = new HashMap<>();
    private final Set<MemberId> suspected = new HashSet<>();
    private final Set<MemberId> proven = new HashSet<>();
    private final Set<MemberId> inContact = new HashSet<>();
    private long freshAt;

    SimFailureDetector(ProtocolSim sim, MinimalHost host) {
        this.sim = sim;
        this.host = host;
        this.timeoutNanos =
                sim.random().between(sim.suspicionMillis() * 3 / 10, sim.suspicionMillis()) * VirtualClock.MILLI;
    }

    void begin() {
        freshAt = now();
        tick();
    }

    /** Suspects a member for the given time, even if frames from that member arrive. */
    void force(MemberId peer, long nanos) {
        forcedUntil.merge(peer, now() + nanos, Math::max);
    }

    /** Ends all forced suspicions. */
    void clearForcedSuspicions() {
        forcedUntil.clear();
    }

    /** Reports to the protocol that a member has provably crashed. */
    void evidence(MemberId peer) {
        if (host.isMember() && host.view().orElseThrow().contains(peer) && proven.add(peer)) {
            sim.trace(() -> host.id() + " has evidence that " + peer + " is dead");
            host.call("crashed", () -> host.machine().crashed(peer, host.now()));
        }
    }

    /**
     * Notifies the protocol if a dead member took part in no decision that excluded this member. A real node learns
     * this from the crash report.
     */
    private void checkDiedInContact(MemberId dead) {
        if (proven.contains(dead)
                && !inContact.contains(dead)
                && sim.diedInContact(dead, host.id(), host.view().orElseThrow())) {
            inContact.add(dead);
            host.call("diedInContact", () -> host.machine().diedInContact(dead, host.now()));
        }
    }

    /** Returns true if a dead member is known to have taken part in no decision that excluded this member. */
    boolean hasDiedInContact(MemberId peer) {
        return inContact.contains(peer);
    }

    private long now() {
        return sim.clock().nowNanos();
    }

    private void tick() {
        if (!host.isMember()) {
            return;
        }
        for (Member member : host.view().orElseThrow().members()) {
            if (!member.id().equals(host.id()) && host.isMember()) {
                checkPeer(member.id());
            }
        }
        if (host.isMember() && isStale()) {
            sim.excluded(host);
        }
        host.simThread().postAfter(TICK_NANOS, this::tick);
    }

    private void checkPeer(MemberId peer) {
        boolean heard = sim.canReceiveFrom(host.id(), peer);
        if (heard || !heardAt.containsKey(peer)) {
            heardAt.put(peer, now());
        }
        if (sim.isProvenDead(host.id(), peer) && !proven.contains(peer)) {
            // Queue the evidence after all frames that have arrived from the peer. A real transport also reads a link
            // to its end before it treats a closed port as a crash.
            host.simThread().post(() -> evidence(peer));
            return;
        }
        checkDiedInContact(peer);
        boolean forced = forcedUntil.getOrDefault(peer, 0L) > now();
        boolean suspect = forced || now() - heardAt.get(peer) > timeoutNanos;
        if (suspect && suspected.add(peer) || !suspect && suspected.remove(peer)) {
            sim.trace(() -> host.id() + (suspect ? " suspects " : " trusts again ") + peer);
            host.call("suspect", () -> host.machine().suspect(peer, suspect, host.now()));
        }
    }

    /** Returns true if a reachable member has been in a later view, which excludes this process, for a long time. */
    private boolean isStale() {
        View own = host.view().orElseThrow();
        boolean beaten = sim.membersThatReach(host.id()).stream().anyMatch(view -> supersedes(view, own));
        if (!beaten) {
            freshAt = now();
        }
        return now() - freshAt > STALE_NANOS;
    }

    private boolean supersedes(View other, View own) {
        if (other.contains(host.id())) {
            return false;
        }
        boolean later = other.number() > own.number();
        return later || other.number() == own.number() && Long.compareUnsigned(other.timeline(), own.timeline()) < 0;
    }
}
