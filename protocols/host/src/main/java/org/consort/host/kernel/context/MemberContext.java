package org.consort.host.kernel.context;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.VoterId;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.network.MemberExecutor;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The context that every component (part) of one incarnation of a member shares: the member's identity, thread, clock
 * and phase, and the services of its group. It gives no access to other components; each component receives its
 * collaborators through its constructor.
 *
 * <p>Must be used on the group's thread, unless a method is documented otherwise.
 */
public final class MemberContext {
    private static final Logger LOG = PlainTextLogger.of(MemberContext.class);
    /** Operations on the member as a whole, which any of its components may request. */
    public interface Lifecycle {
        /** See {@link MemberContext#finish}. */
        void finish(End end, String why);

        /** See {@link MemberContext#eject}. */
        void eject(MemberId member, String why);

        /** See {@link MemberContext#statusChanged}. */
        void statusChanged();

        /** Called when a protocol has thrown an exception. */
        void protocolThrew(ProtocolFactory factory, Throwable cause);
    }

    private final GroupContext group;
    private volatile Member introduction;
    private final MemberExecutor executor;
    private final Lifecycle lifecycle;
    private final ProtocolGuard guard;
    private final Conditions conditions = new Conditions(this::now, this::conditionsChanged);
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final AtomicBoolean distrusted = new AtomicBoolean();
    private boolean isActive;
    private volatile Phase phase = Phase.READING;
    private boolean leaveRequested;
    private boolean ejected;
    private String ejection = "";
    private String failedAt = "";
    private volatile @Nullable Throwable failure;
    private @Nullable Throwable bug;

    /** @param path the member's first network path, on whose thread the member starts to run */
    public MemberContext(GroupContext group, MemberId self, NetworkPath path, Lifecycle lifecycle) {
        this.group = group;
        this.introduction = new Member(0, self, Map.of(path.transport, path.address), group.properties());
        this.executor =
                new MemberExecutor(path.channel.thread(), task -> guarded("a task on the group's thread", task));
        this.lifecycle = lifecycle;
        this.guard = new ProtocolGuard((factory, cause) -> {
            if (bug == null && cause instanceof InvariantViolation) {
                bug = cause;
            }
            lifecycle.protocolThrew(factory, cause);
        });
    }

    // ---- identity, time and thread

    /** Returns the name of the group. May be called from any thread. */
    public String name() {
        return group.requestedSettings().name();
    }

    /** Returns this member's identity. May be called from any thread. */
    public MemberId self() {
        return introduction.id();
    }

    /** Returns the description with which this node introduces itself to other nodes. */
    public Member introduction() {
        return introduction;
    }

    /**
     * Returns the identity under which this member votes in a durable group. It is only valid once the log has been
     * read.
     */
    public VoterId voterId() {
        return VoterId.of(introduction);
    }

    /**
     * Adopts the identity that this node's disk already has. Called before the node introduces itself to any other
     * node.
     *
     * @param opener see {@link RecoveryNotes#logOpener}
     */
    public void useDisk(long disk, long opener) {
        Map<String, String> properties = new HashMap<>(introduction.properties());
        properties.put(VoterId.DISK_PROPERTY, Long.toHexString(disk));
        properties.put(RecoveryNotes.OPENER_PROPERTY, Long.toHexString(opener));
        introduction = new Member(0, self(), introduction.addresses(), properties);
    }

    /** Returns the monotonic time in nanoseconds. May be called from any thread. */
    public long now() {
        return executor.nowNanos();
    }

    /** Returns the guard through which all calls to protocols are made. */
    public ProtocolGuard guard() {
        return guard;
    }

    public MemberExecutor executor() {
        return executor;
    }

    /** Runs a task on the group's thread, unless this member has ended by then. May be called from any thread. */
    public void execute(Runnable task) {
        if (phase == Phase.ENDED) {
            return;
        }
        try {
            executor.execute(() -> {
                if (phase != Phase.ENDED) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("group={} a task arrived after the transport was closed, so this member stops", name(), e);
        }
    }

    /** Makes the group's thread run a duty cycle soon. May be called from any thread. */
    public void wakeUp() {
        try {
            executor.wake();
        } catch (RejectedExecutionException e) {
            LOG.debug("group={} a protocol asked for a turn after the transport was closed", name(), e);
        }
    }

    /**
     * Runs a task. If the task throws, this member {@linkplain #fail fails}, but the exception does not reach the
     * thread.
     */
    public void guarded(String what, Runnable task) {
        markActive();
        try {
            if (!retriesFailure()) {
                task.run();
            }
        } catch (Exception | Error e) {
            if (executor.isCurrent()) {
                fail(what, e);
            } else {
                LOG.error("CONSORT-H104 group={} member={} failed to handle {}", name(), self(), what, e);
            }
        }
    }

    /** Logs an exception, and ends this member because of it. Never throws. */
    public void fail(String what, Throwable cause) {
        if (bug == null && (cause instanceof InvariantViolation || hasEnded())) {
            bug = cause;
        }
        failedAt = what;
        failure = cause;
        try {
            LOG.error("CONSORT-H104 group={} member={} failed to handle {}", name(), self(), what, cause);
            finish(End.FAILED, what + " could not be handled: " + cause);
        } catch (OutOfMemoryError again) {
            // Another thread may be filling the heap. The attempt to end the member is repeated at the next event.
        } catch (Exception | Error second) {
            failure = null;
            LOG.error("CONSORT-H107 group={} member={} failed to shut down cleanly", name(), self(), second);
        }
    }

    /** Returns true if this member has failed, but has lacked the memory to end so far. */
    public boolean isFailing() {
        return failure != null && !hasEnded();
    }

    /** Returns the first failed assertion, or exception from code that has carried on after this member had ended. */
    public Optional<Throwable> bug() {
        return Optional.ofNullable(bug);
    }

    /**
     * Tries again to end this member if an earlier attempt after a failure ran out of memory, and returns true in that
     * case. The member's state may be broken, so the caller must then not handle its event.
     */
    public boolean retriesFailure() {
        Throwable cause = failure;
        if (cause == null || hasEnded() || !executor.isCurrent()) {
            return false;
        }
        fail(failedAt, cause);
        return true;
    }

    /** Returns true if this member has {@linkplain #fail failed}, even if it has not ended yet. Thread-safe. */
    public boolean hasFailed() {
        return failure != null;
    }

    /** Records activity beyond the routine work of an idle group, so that the member is not treated as idle. */
    public void markActive() {
        isActive = true;
    }

    /** Returns true if {@link #markActive} was called since the last call of this method, and resets the flag. */
    public boolean takeActive() {
        boolean was = isActive;
        isActive = false;
        return was;
    }

    // ---- the phase

    /** Returns the member's current phase. May be called from any thread. */
    public Phase phase() {
        return phase;
    }

    /**
     * Returns true if the member has not entered its first view yet, and has not ended. May be called from any thread.
     */
    public boolean isJoining() {
        Phase now = phase;
        return now != Phase.SERVING && now != Phase.ENDED;
    }

    /** Returns true if the member is in the view. May be called from any thread. */
    public boolean isServing() {
        return phase == Phase.SERVING;
    }

    /** Returns true if the member has ended. May be called from any thread. */
    public boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** Moves the member to the given phase, unless the member has ended meanwhile. */
    public void enter(Phase next) {
        if (!hasEnded()) {
            if (!phase.leadsTo(next)) {
                throw new IllegalStateException("a member can't go from " + phase + " to " + next);
            }
            phase = next;
        }
    }

    /** Returns a future that completes when this member has ended and its state machines have stopped. */
    public CompletableFuture<Void> over() {
        return over;
    }

    /** Ends this member. The cause {@code end} determines whether the group starts another incarnation. */
    public void finish(End end, String why) {
        lifecycle.finish(end, why);
    }

    /**
     * Removes a member whose state can't be trusted from the group. That may be this member, or another member of the
     * view.
     */
    public void eject(MemberId member, String why) {
        lifecycle.eject(member, why);
    }

    /**
     * Returns the flag that is set as soon as a model ejects this member, even if the member ends before it can react
     * to the ejection. May be called from any thread.
     */
    public AtomicBoolean distrusted() {
        return distrusted;
    }

    /** Records that the user has asked this member to leave. */
    public void requestLeave() {
        leaveRequested = true;
    }

    public boolean isLeaveRequested() {
        return leaveRequested;
    }

    /** Records that this member was ejected, and whether it is now leaving or stays after all. */
    public void ejected(boolean leaves, String why) {
        ejected = leaves;
        ejection = why;
    }

    /** Returns true while this member is leaving because it was ejected. */
    public boolean isEjected() {
        return ejected;
    }

    /** Returns the reason why this member was last ejected. */
    public String ejection() {
        return ejection;
    }

    /** Returns true if this member is about to leave, at the user's request or because it was ejected. */
    public boolean isLeaving() {
        return leaveRequested || ejected;
    }

    /** Returns true if this member is in the view and is not about to leave. */
    public boolean isStaying() {
        return phase == Phase.SERVING && !isLeaving();
    }

    // ---- what users see

    /**
     * Reports why the node is not in the group yet, unless this member has ended and the status is no longer its own.
     */
    public void explain(String why) {
        if (!hasEnded()) {
            status().state(Group.State.JOINING, why);
        }
    }

    /** Returns the registry in which the member's components raise status conditions. */
    public Conditions conditions() {
        return conditions;
    }

    private void conditionsChanged(List<Group.Condition> raised) {
        if (phase != Phase.ENDED) {
            status().raised(raised);
            statusChanged();
        }
    }

    /** Makes the member recompute and report its state. Called when a reason for being blocked may have changed. */
    public void statusChanged() {
        lifecycle.statusChanged();
    }

    // ---- the services of the group; may be called from any thread

    public GroupContext group() {
        return group;
    }

    public GroupStatus status() {
        return group.status();
    }

    public RecoveryNotes notes() {
        return group.notes();
    }

    public HostSettings settings() {
        return group.settings();
    }

    public Environment environment() {
        return group.environment();
    }

    public GroupModules modules() {
        return group.modules();
    }

    public GroupContext.GroupExecutors executors() {
        return group.executors();
    }

    public NodeMemory.GroupMemory memory() {
        return group.memory();
    }

    public Disk disk() {
        return group.disk();
    }

    public GroupCounters counters() {
        return group.counters();
    }

    public GroupSecurity security() {
        return group.security();
    }
}
