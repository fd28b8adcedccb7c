package org.consort.host.kernel.context;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.consort.host.base.wire.CrashReport;
import org.consort.spi.Timelines;

/**
 * The information that each incarnation of this node's member passes on to the next: about the group, and about the log
 * that this node may have on disk. Used on the group's thread.
 */
public final class RecoveryNotes {

    /**
     * The name of the member property that holds the member's {@link #logOpener}. If it is absent, the member's own
     * incarnation has opened the log.
     */
    public static final String OPENER_PROPERTY = "consort.opener";

    private volatile long logOpener;
    private static final int REPORTS_LIMIT = 4;
    /** An hour, in the unit of timeline IDs. */
    private static final long TIMELINE_MARGIN = 3_600_000L << Short.SIZE;

    private final Deque<CrashReport> reports = new ArrayDeque<>();
    private long latestIncarnation;
    private long lastTimeline;
    private volatile boolean hasBackup;
    private volatile boolean isLastViewLost;
    private volatile Set<String> others = Set.of();

    private volatile boolean isRedirected;
    private volatile boolean isDistrusted;
    private volatile Optional<End> lastEnd = Optional.empty();

    /** Records an incarnation number that the next incarnation must exceed, regardless of the clock. */
    public void noteIncarnation(long incarnation) {
        latestIncarnation = Math.max(latestIncarnation, incarnation);
    }

    /**
     * Records the timeline that an earlier incarnation was last on, according to this node's files. A timeline whose
     * timestamp is far later than that incarnation's was chosen at random, and is ignored.
     */
    public void noteTimeline(long timeline, long incarnation) {
        boolean isPlausible =
                Timelines.startMillis(timeline) - Timelines.startMillis(incarnation) < TimeUnit.DAYS.toMillis(30);
        lastTimeline = isPlausible ? timeline : 0;
    }

    /**
     * Returns the timeline for a group that this node bootstraps. Fencing tokens start from a timeline's timestamp. So
     * if the clock was set back to before the last timeline, the new timeline gets a timestamp well after that of the
     * last timeline.
     */
    public long bootstrapTimeline(long timeBasedId) {
        long behindMillis = Timelines.startMillis(lastTimeline) - Timelines.startMillis(timeBasedId);
        return behindMillis <= 0
                ? timeBasedId
                : Timelines.sibling(0, timeBasedId + (behindMillis << Short.SIZE) + TIMELINE_MARGIN);
    }

    /** Returns true if an operator has placed a backup on disk, from which this node is to bootstrap the group. */
    public boolean hasBackup() {
        return hasBackup;
    }

    /** Records whether there is a backup on disk to bootstrap from. May be called from any thread. */
    public void hasBackup(boolean so) {
        hasBackup = so;
    }

    /** Returns the greatest incarnation number of this node that other nodes, or its own files, have recorded. */
    public long latestIncarnation() {
        return latestIncarnation;
    }

    /**
     * Stores the crash report of an earlier incarnation of this node's member, so that later incarnations can announce
     * it.
     */
    public void ended(CrashReport report) {
        reports.removeIf(known -> known.member().equals(report.member()));
        reports.addFirst(report);
        while (reports.size() > REPORTS_LIMIT) {
            reports.removeLast();
        }
    }

    /**
     * Like {@link #ended}, for a report that was read from disk. It does not replace a report in memory, which is more
     * complete if that incarnation ran in this process.
     */
    public void endedOnDisk(CrashReport report) {
        if (reports.stream().noneMatch(known -> known.member().equals(report.member()))) {
            ended(report);
        }
    }

    /** Records why an incarnation that was in the view has ended. */
    public void leftView(End end) {
        lastEnd = Optional.of(end);
    }

    /** Returns why this node was last removed from the view, if it ever was. May be called from any thread. */
    public Optional<End> lastEnd() {
        return lastEnd;
    }

    /** Returns the crash reports of this node's last few incarnations. */
    public List<CrashReport> reports() {
        return List.copyOf(reports);
    }

    /**
     * Records the nodes that may have the group's state: the other members when this node's last incarnation ended, or
     * the nodes that the group continued with. The set is empty once this node is a member again. If this node is
     * certain that it has never been in the group, the set has only its own name.
     */
    public void wasWith(Collection<String> names) {
        others = Set.copyOf(names);
    }

    /**
     * Returns the nodes that may still have the group's state. This node must not bootstrap the group again until each
     * of them has answered that it has no state.
     */
    public Set<String> others() {
        return others;
    }

    /**
     * Records whether this node has lost its last view, and with it the names of the nodes that may have the group's
     * state.
     */
    public void lastViewLost(boolean so) {
        isLastViewLost = so;
    }

    public boolean isLastViewLost() {
        return isLastViewLost;
    }

    /**
     * Records whether this node's log should be replaced with a member's state, for example because a model has ejected
     * this node.
     */
    public void distrust(boolean so) {
        isDistrusted = so;
    }

    public boolean isDistrusted() {
        return isDistrusted;
    }

    /**
     * Records that the next incarnation has to search for the group on another transport, regardless of the transport
     * that its log names.
     */
    public void redirected() {
        isRedirected = true;
    }

    /** Returns true if {@link #redirected} was called since the last call of this method, and resets the flag. */
    public boolean takeRedirected() {
        boolean was = isRedirected;
        isRedirected = false;
        return was;
    }

    /**
     * Returns the first incarnation of this process that has used the present log. Unlike the current incarnation
     * number, this value changes only with a restart of the process, and not with a rejoin.
     *
     * @param hasLog whether the present incarnation has found a log
     */
    public long logOpener(long incarnation, boolean hasLog) {
        logOpener = hasLog && logOpener != 0 ? logOpener : incarnation;
        return logOpener;
    }
}
