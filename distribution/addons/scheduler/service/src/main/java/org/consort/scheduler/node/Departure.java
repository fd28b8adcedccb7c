package org.consort.scheduler.node;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.scheduler.Job;

/**
 * Decides when a member that is stopping has finished handing over its jobs. {@link #check} runs on the thread of the
 * {@link JobRunner}; the other methods may be called from any thread.
 */
final class Departure {

    /** How long a hand-over waits to see whether other members that run jobs are stopping too. */
    static final long TOGETHER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a hand-over waits for a group that is blocked. */
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int SHOWN_JOBS = 10;

    private final Group group;
    private final JobTable table;
    private final String name;
    private final AtomicLong stopMillis = new AtomicLong();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private volatile long beganNanos;
    private volatile String waitsFor = "jobs";

    /**
     * This member's current involvement in jobs.
     *
     * @param reserved the jobs with several ranks that have reserved slots at this member, or are using them
     * @param busy the reserved jobs that are running a command at this member
     * @param running all jobs that are running in the group
     * @param isOffering whether this member's offer is currently being written
     */
    record Work(
            Map<String, JobSlot> slots,
            Set<String> reserved,
            Set<String> busy,
            Collection<VersionedJob> running,
            boolean isOffering) {}

    Departure(Group group, JobTable table) {
        this.group = group;
        this.table = table;
        this.name = group.self().name();
    }

    /**
     * Begins the hand-over, or shortens its time limit. Jobs get half of the limit to exit. Returns true if this call
     * has changed the time that jobs get.
     */
    boolean begin(Duration limit) {
        long millis = Math.max(1, limit.toMillis() / 2);
        if (stopMillis() == 0) {
            beganNanos = System.nanoTime();
        }
        return stopMillis.getAndUpdate(last -> last == 0 ? millis : Math.min(last, millis)) != stopMillis();
    }

    /** Returns the time that jobs are given to exit, or 0 if this member is not stopping. */
    long stopMillis() {
        return stopMillis.get();
    }

    /** Returns a future that completes when no job runs at this member any more, and none can start. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** Returns what the hand-over is still waiting for, as a message for operators; empty if it is complete. */
    Optional<String> progress() {
        return done.isDone() ? Optional.empty() : Optional.of(waitsFor);
    }

    /**
     * Completes the hand-over if no job needs this member any more, and otherwise updates the progress message.
     *
     * @param inactiveNanos how long the group has been inactive at this member. If the group is unavailable, the
     *     hand-over does not wait for results to be recorded; the next scheduler on this node records them
     */
    void check(Work work, long inactiveNanos) {
        boolean hasGroup = group.state() != Group.State.LEFT && inactiveNanos <= BLOCKED_NANOS;
        Set<String> open = new TreeSet<>();
        work.slots().forEach((id, slot) -> {
            if (slot.hasBegun() ? slot.result().isEmpty() || hasGroup && usesThisMember(id) : hasGroup) {
                open.add(id + (slot.hasProcesses() ? " (exiting)" : " (saving)"));
            }
        });
        if (System.nanoTime() - beganNanos < TimeUnit.MILLISECONDS.toNanos(stopMillis())) {
            work.busy().forEach(id -> open.add(id + " (ranks)"));
        }
        if (hasGroup) {
            work.reserved().stream()
                    .filter(id -> !work.slots().containsKey(id)
                            && (work.isOffering() || hasReservation() || usesThisMember(id)))
                    .forEach(id -> open.add(id + " (ranks)"));
        }
        if (hasGroup && open.isEmpty()) {
            work.running().stream()
                    .filter(each -> mayBeHandedOver(each.job()))
                    .forEach(each -> open.add(each.id() + " (elsewhere)"));
        }
        if (open.isEmpty()) {
            done.complete(null);
        }
        waitsFor = "jobs: " + open.stream().limit(SHOWN_JOBS).collect(Collectors.joining(", "))
                + (open.size() > SHOWN_JOBS ? " and " + (open.size() - SHOWN_JOBS) + " more" : "");
    }

    /**
     * Returns true if this member's published offer still reserves slots. Until the reservation is withdrawn, a job can
     * start in those slots.
     */
    private boolean hasReservation() {
        return group.view()
                .member(name)
                .flatMap(table.offers()::of)
                .filter(own -> own.offer().reserved() > 0)
                .isPresent();
    }

    /**
     * Returns true if the job occupies slots at this member. It reads the table, because the runner's copy of the jobs
     * may be stale.
     */
    private boolean usesThisMember(String id) {
        return table.known(id)
                .filter(known -> JobLifecycle.slotsAt(known.job(), name) > 0)
                .isPresent();
    }

    /**
     * Returns true if a job that runs elsewhere may be about to be handed over. If several nodes stop together, each
     * node stays while the other nodes need it to hold copies of their checkpoints and to form a majority.
     */
    private boolean mayBeHandedOver(Job job) {
        return System.nanoTime() - beganNanos < TOGETHER_NANOS
                || job.attempt().orElseThrow().slots().keySet().stream()
                        .flatMap(member -> group.view().member(member.name()).flatMap(table.offers()::of).stream())
                        .anyMatch(published -> published.offer().stopMillis() > 0);
    }
}
