package org.consort.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.host.LocalMember.End;
import org.consort.host.LocalMember.Phase;
import org.consort.host.epochs.EarlyFrames;
import org.consort.host.epochs.FrameOrigin;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.modules.ProtocolStandIn;
import org.consort.host.peers.Peer;
import org.consort.host.runtime.InvariantViolation;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;

/**
 * One turn of the group's thread: it handles frames and events as they arrive, then sends everything that waits together, then sets the
 * timer. Nothing in it blocks.
 */
final class DutyCycle {

    private static final Delivery[] LEVELS = {Delivery.ATOMIC, Delivery.RELIABLE, Delivery.BEST_EFFORT};
    private static final long STATISTICS_NANOS = 1_000_000_000L;
    private static final long EARLY_LIMIT_BYTES = 1L << 24;

    private final LocalMember local;
    private final long tickNanos;
    private final long joinTickNanos;
    private final EarlyFrames early = new EarlyFrames(EARLY_LIMIT_BYTES);
    private boolean inCycle;
    private long nextTickNanos;
    private long nextStatisticsNanos;
    private long wakeNanos = Long.MAX_VALUE;
    private volatile long tickedNanos;

    DutyCycle(LocalMember local, long tickNanos) {
        this.local = local;
        this.tickedNanos = local.now();
        local.submissions.timed(local::now, local.host.counters().latencies()::add);
        this.tickNanos = tickNanos;
        this.joinTickNanos = Math.max(1, local.host.settings().timing().joinRetryNanos() / 8);
    }

    /** A frame of a protocol. */
    void protocolFrame(FrameOrigin frame, Slab slab, int offset, int length) {
        if (local.recovery.frame(frame, slab, offset, length)) {
            return;
        }
        if (local.phase() != Phase.MEMBER) {
            local.joiner.receiver().ifPresent(coming -> coming.early(frame, slab, offset, length));
            return;
        }
        Peer peer = local.peers.find(frame.from());
        if (peer != null && frame.epoch() == (int) local.epochs.number()) {
            peer.epoch = local.epochs.number();
        }
        Protocol machine = local.epochs.machine(frame);
        boolean waits = machine instanceof ProtocolStandIn.Machine;
        if (machine != null && !waits) {
            machine.frame(frame.from(), slab, offset, length, local.now());
        } else if ((waits || !local.epochs.hasBegun(frame.epoch())) && !early.add(frame, slab, offset, length)) {
            local.host.counters().add(Count.FRAMES_EARLY_LOST);
            local.finish(End.EXCLUDED, "the others changed to another stack, and this member could not follow in time");
        }
    }

    /** Tells a machine that has just begun which links are up. {@link #replayEarly} has to follow. */
    void tellLinks(long now) {
        for (Peer peer : local.peers.members()) {
            if (peer.toldUp) {
                local.protocol().linkUp(peer.id, now);
            }
        }
    }

    /** Replays the frames that arrived before their epoch had begun here. Only then does it report which members are gone. */
    void replayEarly(long now) {
        early.replay(this::earlyFrame);
        for (Peer peer : List.copyOf(local.peers.members())) {
            if (local.phase() == Phase.MEMBER) {
                tellGone(peer, local.protocol(), now);
            }
        }
    }

    private void earlyFrame(FrameOrigin frame, Slab slab, int offset, int length) {
        try {
            protocolFrame(frame, slab, offset, length);
        } catch (MalformedException e) {
            local.host.counters().add(Count.FRAMES_BAD);
        }
    }

    private static void tellGone(Peer peer, Protocol machine, long now) {
        if (peer.toldSuspect) {
            machine.suspect(peer.id, true, now);
        }
        if (peer.toldCrashed) {
            machine.crashed(peer.id, now);
        }
        if (peer.toldInContact) {
            machine.diedInContact(peer.id, now);
        }
        if (peer.toldNeverEntered) {
            machine.neverEntered(peer.id, now);
        }
    }

    /** Releases the early frames. */
    void close() {
        early.close();
    }

    /** Does what was deferred until the protocol had returned, sends everything that waits, and sets the timer. */
    void end() {
        if (inCycle || local.phase() == Phase.OVER) {
            return;
        }
        InvariantViolation.check(
                local.executor.isCurrent(),
                "a duty cycle on another thread than the member's, in epoch %d, at %d",
                local.epochs.number(),
                local.applier.lastIndex());
        inCycle = true;
        try {
            long now = local.now();
            do {
                local.recovery.advance(now);
                local.membership.advance(now);
                local.stackChange.tick();
                tellProtocol(now);
                drain(now);
                local.reads.ask(now);
                local.epochs.burstEnd(now);
                local.recovery.burstEnd(now);
            } while (local.epochs.isEnding() || local.recovery.isEnding());
            local.storage.burstEnd(now);
            local.reads.tell();
            local.sponsor.burstEnd();
            if (local.phase() == Phase.MEMBER) {
                local.backpressure.look(now);
            }
        } finally {
            inCycle = false;
        }
        local.membership.tick(local.now());
        arm();
    }

    private void drain(long now) {
        Protocol protocol = local.epochs.machine();
        // A machine whose epoch has ended would take blocks that belong to the next one.
        if (protocol == null
                || local.epochs.isEnding()
                || local.backpressure.holdsBack(now)
                || local.membership.excluded().isPresent()) {
            return;
        }
        if (!local.submissions.hasWaiting()) {
            return;
        }
        int ordinal = local.ordinal();
        for (Delivery level : LEVELS) {
            while (protocol.accepts()) {
                Optional<Block> block = local.submissions.take(level, ordinal);
                if (block.isEmpty()) {
                    break;
                }
                protocol.submit(block.get());
            }
        }
        local.submissions.settle();
    }

    private void tellProtocol(long now) {
        while (local.phase() == Phase.MEMBER && local.peers.takeDirty()) {
            for (Peer peer : List.copyOf(local.peers.all())) {
                if (peer.member) {
                    tell(peer, now);
                }
            }
        }
    }

    private void tell(Peer peer, long now) {
        if (peer.outUp != peer.toldUp) {
            peer.toldUp = peer.outUp;
            local.epochs.link(peer.id, peer.path, peer.outUp, now);
        }
        boolean suspect = local.suspicions.suspects(peer, now);
        if (suspect != peer.toldSuspect && peer.member) {
            peer.toldSuspect = suspect;
            local.epochs.suspect(peer.id, suspect, now);
        }
        if (peer.crashed && !peer.toldCrashed && peer.member) {
            peer.toldCrashed = true;
            local.epochs.crashed(peer.id, now);
        }
        if (peer.diedInContact && peer.toldCrashed && !peer.toldInContact && peer.member) {
            peer.toldInContact = true;
            local.epochs.diedInContact(peer.id, now);
        }
        if (peer.hasNeverEntered() && peer.toldCrashed && !peer.toldNeverEntered && peer.member) {
            peer.toldNeverEntered = true;
            local.epochs.neverEntered(peer.id, now);
        }
    }

    /** A deadline has passed. */
    void deadline(long now) {
        wakeNanos = Long.MAX_VALUE;
        local.epochs.deadline(now);
        local.recovery.deadline(now);
        local.timers.ring(
                now,
                (slot, token) -> local.applier.models().number(slot).machine().alarm(token));
        if (now >= nextTickNanos) {
            nextTickNanos = now + (local.phase() == Phase.JOINING ? joinTickNanos : tickNanos);
            tick(now);
        }
    }

    /** When the group's thread last ran its periodic work. Any thread. */
    long tickedNanos() {
        return tickedNanos;
    }

    private void tick(long now) {
        tickedNanos = now;
        local.detector.tick(now);
        local.sender.tick(now);
        local.storage.tick(now);
        local.recovery.tick(now);
        local.reads.tick(now);
        local.crashReports.tick(now);
        local.forcedChange.tick(now);
        if (local.phase() == Phase.JOINING) {
            local.joiner.tick(now);
        }
        if (local.phase() == Phase.MEMBER) {
            local.crashReports.renew(now);
            local.suspicions.tick(now);
            local.sponsor.tick(now);
            local.merge.tick(now);
            local.votes.tick();
            local.cleanup.tick();
            local.protocolUpdate.tick(now);
            local.transportUpdate.tick();
            local.remainingCopies.tick(now);
            local.pauses.tick(now);
            local.orderingWatchdog.tick(now);
            local.leave.tick(now);
        }
        if (local.phase() == Phase.MEMBER) {
            local.ejection.tick(now);
        }
        if (local.phase() == Phase.MEMBER) {
            local.backpressure.tick(now);
        }
        if (local.phase() != Phase.OVER) {
            local.heartbeats.tick(now);
            local.peers.expire(now);
            local.paths.tick(now);
            statistics(now);
        }
    }

    private void statistics(long now) {
        if (now >= nextStatisticsNanos) {
            nextStatisticsNanos = now + STATISTICS_NANOS;
            local.host.counters().set(Count.PAUSES_OWN, local.detector.ownPauses());
            local.epochs.protocol().ifPresent(p -> {
                Map<String, String> ofProtocol = p.statistics();
                local.host.group().statistics(ofProtocol);
                local.statistics.tell(ofProtocol, now);
            });
        }
    }

    /** Sets the timer again, since another thread runs the timers from now on. */
    void rearm() {
        wakeNanos = Long.MAX_VALUE;
        nextTickNanos = Math.min(nextTickNanos, local.now());
    }

    private void arm() {
        if (local.phase() == Phase.OVER) {
            return;
        }
        long next = Math.min(Math.min(nextTickNanos, local.timers.next()), local.epochs.nextDeadlineNanos());
        next = Math.min(next, Math.min(local.recovery.nextDeadlineNanos(), local.stackChange.nextDeadlineNanos()));
        // A time that has passed is set again: an OutOfMemoryError may have cost the timer.
        if (next != wakeNanos || next <= local.now()) {
            wakeNanos = next;
            local.executor.wakeAt(next);
        }
    }
}
