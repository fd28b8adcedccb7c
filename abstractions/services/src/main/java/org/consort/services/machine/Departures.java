package org.consort.services.machine;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.VoterId;
import org.consort.service.ServiceInfo.Role;

/**
 * Tracks the members that are leaving gracefully, and drives this member's own leave. Runs on the group's thread.
 *
 * <p>A member with an {@code active} replica announces its leave in the log, and stays until a checkpoint includes the
 * calls before that announcement. The replicas that stay are responsible for later calls. If no replica stays, or if a
 * durable group loses its majority through the leave, no further checkpoint could be written. In that case calls pause
 * until the member is gone, so that the checkpoint includes all calls.
 *
 * <p>A leaving replica votes only on the calls whose checkpoint it waits for. Every acknowledged call was therefore
 * executed by a replica that will save it.
 */
final class Departures {

    /**
     * A node whose group is blocked for this many ticks leaves without a checkpoint. A leader election takes less time
     * than this.
     */
    private static final int BLOCKED_TICKS = 4;

    private static final int NAMED_SERVICES = 10;
    private static final int REMEMBERED_MEMBERS = 64;

    private final ServicesStateMachine machine;

    /** The leaving members, and for each whether its leave blocks the group. Replicated state. */
    private final Map<MemberId, Boolean> leaving = new TreeMap<>();

    /** The last members that have announced their leave, also after they have left. Local to this member. */
    private final Queue<MemberId> announcers = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Boolean> mayLeave = new CompletableFuture<>();

    /** The services whose checkpoints this member may still have to wait for. */
    private final Set<ReplicatedService> awaited = new LinkedHashSet<>();

    /**
     * True while the view lacks a majority of the voters as the result of a leave. This member does not vote during
     * that time: a few more calls may still be committed, and votes on them would be committed by the recovery and
     * would tie those calls to the release that has stopped.
     */
    private boolean lacksMajority;

    private boolean isRequested;
    private boolean isSubmitting;
    private long announcedIndex;
    private int blockedTicks;

    Departures(ServicesStateMachine machine) {
        this.machine = machine;
    }

    /** Returns true if the member has recently announced its leave, so no call has ended it. Thread-safe. */
    boolean hasAnnounced(MemberId member) {
        return announcers.contains(member);
    }

    boolean isLeaving(MemberId member) {
        return leaving.containsKey(member);
    }

    /**
     * Returns true if the calls of a service with these serving replicas must pause, because all the replicas are
     * leaving or a leave blocks the group.
     */
    boolean pause(List<MemberId> replicas) {
        return !leaving.isEmpty()
                && (leaving.containsValue(true) || leaving.keySet().containsAll(replicas));
    }

    /** Returns true if all of these serving replicas are leaving a group that continues without them. */
    boolean stopsAll(List<MemberId> replicas) {
        return !replicas.isEmpty() && staying(replicas).isEmpty() && !leaving.containsValue(true);
    }

    /** Returns those of the given replicas whose members are not leaving the group. */
    List<MemberId> staying(List<MemberId> replicas) {
        return leaving.isEmpty()
                ? replicas
                : replicas.stream().filter(member -> !isLeaving(member)).toList();
    }

    /** Returns the log index below which this member may vote on the service's calls. */
    long voteLimit(ReplicatedService service) {
        if (lacksMajority) {
            return 0;
        } else if (announcedIndex == 0 || !service.descriptor().replaysCalls()) {
            return Long.MAX_VALUE;
        }
        return awaited.contains(service) && !mayLeave.isDone() ? awaitedLimit(service) : 0;
    }

    /** Returns the log index below which all calls must be in a checkpoint before this member may leave. */
    private long awaitedLimit(ReplicatedService service) {
        return pause(service.serving()) ? Long.MAX_VALUE : announcedIndex;
    }

    /** Applies a member's announcement that it is about to leave. */
    void announced(MemberId member, boolean blocksGroup) {
        leaving.merge(member, blocksGroup, Boolean::logicalOr);
        if (announcers.add(member) && announcers.size() > REMEMBERED_MEMBERS) {
            announcers.remove();
        }
        if (member.equals(machine.self())) {
            isSubmitting = false;
            announcedIndex = machine.index();
        }
        List<ReplicatedService> services = machine.services().stream()
                .filter(service -> service.descriptor().replaysCalls())
                .toList();
        awaited.clear();
        for (ReplicatedService service : services) {
            if (service.replicas().of(member).isPresent()) {
                service.checkpoints().requestForCalls();
            }
            if (isRequested
                    && (pause(service.serving())
                            || service.replicas().of(machine.self()).isPresent())) {
                awaited.add(service);
            }
        }
        machine.services().stream()
                .filter(service -> service.descriptor().replaysCalls()
                        || service.replicas().has(Role.STANDBY))
                .forEach(ReplicatedService::settle);
        check();
    }

    void viewChanged() {
        boolean blocksGroup = leaving.containsValue(true);
        boolean hasLeft = leaving.keySet().retainAll(machine.present());
        if (hasLeft && blocksGroup) {
            // Only the last member to announce its leave could detect that the leaves together block the group. That
            // member may now be gone, so mark all remaining leaves as blocking.
            leaving.replaceAll((member, announced) -> true);
        }
        lacksMajority = (hasLeft || lacksMajority)
                && !isMajority(machine.context().group().status().voters(), true);
        if (lacksMajority) {
            machine.scheduleTick();
        }
    }

    /** Returns a future that completes when this member may leave. May be called on any thread. */
    CompletableFuture<?> mayLeave() {
        return mayLeave;
    }

    /** Starts this member's graceful leave. */
    void request() {
        isRequested = true;
        check();
    }

    /** Called every half second. Returns true if it has to be called again. */
    boolean tick() {
        blockedTicks = machine.context().group().state() == Group.State.ACTIVE ? 0 : blockedTicks + 1;
        if (lacksMajority && isMajority(machine.context().group().status().voters(), true)) {
            // Check on each tick, because the voters can change without a new view.
            lacksMajority = false;
            machine.services().forEach(service -> service.local().reconcile());
        }
        check();
        return lacksMajority || isRequested && !mayLeave.isDone();
    }

    /** Takes the next step of this member's leave, if it is leaving. */
    void check() {
        if (!isRequested || mayLeave.isDone()) {
            return;
        }
        List<VoterId> voters = machine.context().group().status().voters();
        if (blockedTicks >= BLOCKED_TICKS || !machine.isMember() || 2 * count(voters, true) < voters.size()) {
            giveUp();
            return;
        } else if (isSubmitting) {
            return;
        }
        boolean blocksGroup = !isMajority(voters, false);
        Boolean announced = leaving.get(machine.self());
        if (announced == null || blocksGroup && !announced) {
            isSubmitting = true;
            machine.context().submitUntilOrdered(EntryCodec.leave(blocksGroup));
            return;
        }
        for (Iterator<ReplicatedService> all = awaited.iterator(); all.hasNext() && !isAwaited(all.next()); ) {
            all.remove();
        }
        if (awaited.isEmpty()) {
            mayLeave.complete(true);
        }
    }

    /**
     * Stops waiting, because the group cannot order a checkpoint. If calls remain unsaved, the leave future fails with
     * an exception, which the host logs.
     */
    private void giveUp() {
        List<String> unsaved = machine.services().stream()
                .filter(ReplicatedService::hasUnsavedResults)
                .map(ReplicatedService::name)
                .limit(NAMED_SERVICES)
                .toList();
        if (unsaved.isEmpty()) {
            mayLeave.complete(true);
        } else {
            mayLeave.completeExceptionally(new IllegalStateException(
                    "the group is blocked, so the last calls of the services " + unsaved + " are not in a checkpoint"));
        }
    }

    private boolean isAwaited(ReplicatedService service) {
        return service.state().hasCallsBefore(awaitedLimit(service))
                && service.checkpoints().isPossible();
    }

    private boolean isMajority(List<VoterId> voters, boolean withLeaving) {
        return voters.isEmpty() || 2 * count(voters, withLeaving) > voters.size();
    }

    /** Counts the voters in the view, either including or excluding the members that are leaving. */
    private long count(List<VoterId> voters, boolean withLeaving) {
        return voters.stream()
                .flatMap(voter -> voter.memberOf(machine.view()).stream())
                .map(Member::id)
                .filter(member -> withLeaving || !isLeaving(member) && !member.equals(machine.self()))
                .count();
    }

    void stop() {
        mayLeave.complete(true);
    }

    Map<MemberId, Boolean> save() {
        return new TreeMap<>(leaving);
    }

    void restore(Map<MemberId, Boolean> saved) {
        leaving.clear();
        leaving.putAll(saved);
    }
}
