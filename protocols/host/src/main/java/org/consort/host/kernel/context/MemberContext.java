package org.consort.host.kernel.context;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every part of a member needs: its identity, thread, clock and phase, and the services of its group. It gives
 * access to no other part. A part receives those that it works with through its constructor.
 *
 * <p>Group's thread, unless a method says otherwise.
 */
public final class MemberContext {
    private static final Logger LOG = LoggerFactory.getLogger(MemberContext.class);
    /** Requests that any part may make, and that concern the member as a whole. */
    public interface Lifecycle {
        /** See {@link MemberContext#finish}. */
        void finish(End end, String why);

        /** See {@link MemberContext#eject}. */
        void eject(MemberId member, String why);

        /** See {@link MemberContext#statusChanged}. */
        void statusChanged();

        /** A protocol has thrown an exception. */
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
    private @Nullable Throwable failure;

    /** @param path the first network path of the member, whose thread it runs on */
    public MemberContext(GroupContext group, MemberId self, NetworkPath path, Lifecycle lifecycle) {
        this.group = group;
        this.introduction = new Member(0, self, Map.of(path.transport, path.address), group.properties());
        this.executor =
                new MemberExecutor(path.channel.thread(), task -> guarded("a task on the group's thread", task));
        this.lifecycle = lifecycle;
        this.guard = new ProtocolGuard(lifecycle::protocolThrew);
    }

    // ---- identity, time and thread

    /** The name of the group. Any thread. */
    public String name() {
        return group.requestedSettings().name();
    }

    /** Any thread. */
    public MemberId self() {
        return introduction.id();
    }

    /** This node's description of itself for other nodes. */
    public Member introduction() {
        return introduction;
    }

    /** The identity under which this member votes in a durable group. Known once the log was read. */
    public VoterId voterId() {
        return VoterId.of(introduction);
    }

    /**
     * This node's disk has an identity already. Called before the node introduces itself to anybody.
     *
     * @param opener see {@link RecoveryNotes#logOpener}
     */
    public void useDisk(long disk, long opener) {
        Map<String, String> properties = new HashMap<>(introduction.properties());
        properties.put(VoterId.DISK_PROPERTY, Long.toHexString(disk));
        properties.put(RecoveryNotes.OPENER_PROPERTY, Long.toHexString(opener));
        introduction = new Member(0, self(), introduction.addresses(), properties);
    }

    /** Monotonic time in nanoseconds. Any thread. */
    public long now() {
        return executor.nowNanos();
    }

    /** All calls of protocols go through it. */
    public ProtocolGuard guard() {
        return guard;
    }

    public MemberExecutor executor() {
        return executor;
    }

    /** Runs a task on the group's thread, unless this member has ended by then. Any thread. */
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

    /** Has the group's thread run a duty cycle soon. Any thread. */
    public void wakeUp() {
        try {
            executor.wake();
        } catch (RejectedExecutionException e) {
            LOG.debug("group={} a protocol asked for a turn after the transport was closed", name(), e);
        }
    }

    /** Runs a task. If it throws, this member {@linkplain #fail fails}, and the thread continues. */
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

    /** Ends this member because of an exception, and logs it. Does not throw. */
    public void fail(String what, Throwable cause) {
        failedAt = what;
        failure = cause;
        try {
            LOG.error("CONSORT-H104 group={} member={} failed to handle {}", name(), self(), what, cause);
            finish(End.FAILED, what + " could not be handled: " + cause);
        } catch (OutOfMemoryError again) {
            // Another thread may be filling the heap. The next event tries again.
        } catch (Exception | Error second) {
            failure = null;
            LOG.error("CONSORT-H107 group={} member={} failed to shut down cleanly", name(), self(), second);
        }
    }

    /**
     * If this member has had no memory to end after a failure, tries again and returns true. Its state may be broken,
     * so it must handle no event.
     */
    public boolean retriesFailure() {
        Throwable cause = failure;
        if (cause == null || hasEnded() || !executor.isCurrent()) {
            return false;
        }
        fail(failedAt, cause);
        return true;
    }

    /** Something has happened that is not the routine of an idle group. */
    public void markActive() {
        isActive = true;
    }

    /** Whether {@link #markActive} was called since the last call of this. */
    public boolean takeActive() {
        boolean was = isActive;
        isActive = false;
        return was;
    }

    // ---- the phase

    /** Any thread. */
    public Phase phase() {
        return phase;
    }

    /** Whether the member has yet to enter its first view. Any thread. */
    public boolean isJoining() {
        Phase now = phase;
        return now != Phase.SERVING && now != Phase.ENDED;
    }

    /** Whether the member is in the view. Any thread. */
    public boolean isServing() {
        return phase == Phase.SERVING;
    }

    /** Any thread. */
    public boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** The member enters the next phase, unless it has ended meanwhile. */
    public void enter(Phase next) {
        if (!hasEnded()) {
            if (!phase.leadsTo(next)) {
                throw new IllegalStateException("a member can't go from " + phase + " to " + next);
            }
            phase = next;
        }
    }

    /** Completes when this member has ended and its state machines have stopped. */
    public CompletableFuture<Void> over() {
        return over;
    }

    /** Ends this member. The group decides by {@code end} whether another incarnation follows. */
    public void finish(End end, String why) {
        lifecycle.finish(end, why);
    }

    /** Removes a member whose state can't be trusted: this one, or another one of the view. */
    public void eject(MemberId member, String why) {
        lifecycle.eject(member, why);
    }

    /** Set as soon as a model ejects this member, even if the member ends before it can react. Any thread. */
    public AtomicBoolean distrusted() {
        return distrusted;
    }

    /** The user has asked this member to leave. */
    public void requestLeave() {
        leaveRequested = true;
    }

    public boolean isLeaveRequested() {
        return leaveRequested;
    }

    /** This member was ejected and begins to leave, or stays after all. */
    public void ejected(boolean leaves, String why) {
        ejected = leaves;
        ejection = why;
    }

    /** True while this member is leaving because it was ejected. */
    public boolean isEjected() {
        return ejected;
    }

    /** Why this member was last ejected. */
    public String ejection() {
        return ejection;
    }

    /** Whether this member is about to leave, by request or because it was ejected. */
    public boolean isLeaving() {
        return leaveRequested || ejected;
    }

    /** Whether this member is in the view and is not about to leave. */
    public boolean isStaying() {
        return phase == Phase.SERVING && !isLeaving();
    }

    // ---- what users see

    /** Reports why the node is not in the group yet. */
    public void explain(String why) {
        status().state(Group.State.JOINING, why);
    }

    /** Where a part reports a problem that it has found. */
    public Conditions conditions() {
        return conditions;
    }

    private void conditionsChanged(List<Group.Condition> raised) {
        if (phase != Phase.ENDED) {
            status().raised(raised);
            statusChanged();
        }
    }

    /** A reason to be blocked has changed: the member reports its state again. */
    public void statusChanged() {
        lifecycle.statusChanged();
    }

    // ---- the services of the group; any thread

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
