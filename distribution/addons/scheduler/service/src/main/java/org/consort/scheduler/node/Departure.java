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
 * Decides when a member that is stopping has handed its jobs over. {@link #check} runs on the thread of the
 * {@link JobRunner}; the rest on any.
 */
final class Departure {

    /** How long a hand-over waits to see whether the members that run jobs are stopping too. */
    static final long TOGETHER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long it waits for a group that is blocked. */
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
     * What this member has to do with jobs now.
     *
     * @param reserved the jobs with several ranks that have reserved slots here, or use them
     * @param busy those of them that have a command here
     * @param running all jobs that run in the group
     * @param isOffering whether an offer of this member is being written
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

    /** Begins the hand-over, or shortens it. Jobs get half of the limit. Returns whether that has changed anything. */
    boolean begin(Duration limit) {
        long millis = Math.max(1, limit.toMillis() / 2);
        if (stopMillis() == 0) {
            beganNanos = System.nanoTime();
        }
        return stopMillis.getAndUpdate(last -> last == 0 ? millis : Math.min(last, millis)) != stopMillis();
    }

    /** How long jobs have to exit; 0 unless this member is stopping. */
    long stopMillis() {
        return stopMillis.get();
    }

    /** Completes when no job runs here any more, or ever will. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** What is still to be done, for the operator. */
    Optional<String> progress() {
        return done.isDone() ? Optional.empty() : Optional.of(waitsFor);
    }

    /**
     * @param inactiveNanos for how long the group has not worked here. Without it, the next scheduler records the
     *     results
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

    /** Until it is withdrawn, a job can start in the reserved slots. */
    private boolean hasReservation() {
        return group.view()
                .member(name)
                .flatMap(table.offers()::of)
                .filter(own -> own.offer().reserved() > 0)
                .isPresent();
    }

    /** Reads the table, because the runner's copy may lag. */
    private boolean usesThisMember(String id) {
        return table.known(id)
                .filter(known -> JobLifecycle.slotsAt(known.job(), name) > 0)
                .isPresent();
    }

    /**
     * If several nodes stop together, each stays while the others need it: for the copies of their checkpoints, and for
     * a majority.
     */
    private boolean mayBeHandedOver(Job job) {
        return System.nanoTime() - beganNanos < TOGETHER_NANOS
                || job.attempt().orElseThrow().slots().keySet().stream()
                        .flatMap(member -> group.view().member(member.name()).flatMap(table.offers()::of).stream())
                        .anyMatch(published -> published.offer().stopMillis() > 0);
    }
}
