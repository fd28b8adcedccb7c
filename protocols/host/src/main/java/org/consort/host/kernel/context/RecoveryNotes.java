package org.consort.host.kernel.context;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.consort.host.base.wire.CrashReport;
import org.consort.spi.Timelines;

/**
 * What the incarnations of this node's member pass on about the group, and about the log that this node may have on
 * disk. Group's thread.
 */
public final class RecoveryNotes {

    /** The property of a member that has its {@link #logOpener}. Without it, the member itself is the opener. */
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

    /** The next incarnation has to be greater than this one, whatever the clock says. */
    public void noteIncarnation(long incarnation) {
        latestIncarnation = Math.max(latestIncarnation, incarnation);
    }

    /**
     * This node's files say that an incarnation was in this timeline last. A timeline from far beyond its time was
     * drawn at random.
     */
    public void noteTimeline(long timeline, long incarnation) {
        boolean isPlausible =
                Timelines.startMillis(timeline) - Timelines.startMillis(incarnation) < TimeUnit.DAYS.toMillis(30);
        lastTimeline = isPlausible ? timeline : 0;
    }

    /**
     * The timeline of a group that this node bootstraps. Fencing tokens start from a timeline's time. So if the clock
     * was set back to before the last timeline, the new one begins well after that timeline.
     */
    public long bootstrapTimeline(long timeBasedId) {
        long behindMillis = Timelines.startMillis(lastTimeline) - Timelines.startMillis(timeBasedId);
        return behindMillis <= 0
                ? timeBasedId
                : Timelines.sibling(0, timeBasedId + (behindMillis << Short.SIZE) + TIMELINE_MARGIN);
    }

    /** Whether an operator has left a backup on disk, from which this node is to bootstrap the group. */
    public boolean hasBackup() {
        return hasBackup;
    }

    /** Any thread. */
    public void hasBackup(boolean so) {
        hasBackup = so;
    }

    /** The greatest incarnation of this node that others, or its files, know of. */
    public long latestIncarnation() {
        return latestIncarnation;
    }

    /** What the other members need to know about an earlier incarnation of this node's member. */
    public void ended(CrashReport report) {
        reports.removeIf(known -> known.member().equals(report.member()));
        reports.addFirst(report);
        while (reports.size() > REPORTS_LIMIT) {
            reports.removeLast();
        }
    }

    /**
     * Like {@link #ended}, for a report that was read from disk. If that incarnation ran in this process, its report in
     * memory is more complete.
     */
    public void endedOnDisk(CrashReport report) {
        if (reports.stream().noneMatch(known -> known.member().equals(report.member()))) {
            ended(report);
        }
    }

    /** The crash reports of the last few incarnations. */
    public List<CrashReport> reports() {
        return List.copyOf(reports);
    }

    /**
     * This node was in the group with these others when its last incarnation ended, or the group continued with them;
     * none when it is a member again. If it knows that it has not been in the group yet, it names only itself.
     */
    public void wasWith(Collection<String> names) {
        others = Set.copyOf(names);
    }

    /**
     * The nodes that may still have the group's state. This node must not bootstrap the group again until each of them
     * has answered that it has none.
     */
    public Set<String> others() {
        return others;
    }

    /** Records whether this node has forgotten who may have the group's state. */
    public void lastViewLost(boolean so) {
        isLastViewLost = so;
    }

    public boolean isLastViewLost() {
        return isLastViewLost;
    }

    /**
     * Records whether this node's log should be replaced with a member's state, for example because a model has ejected
     * it.
     */
    public void distrust(boolean so) {
        isDistrusted = so;
    }

    public boolean isDistrusted() {
        return isDistrusted;
    }

    /** The next incarnation looks for the group on another transport, whichever one its log names. */
    public void redirected() {
        isRedirected = true;
    }

    /** Whether {@link #redirected} was called since the last call of this. */
    public boolean takeRedirected() {
        boolean was = isRedirected;
        isRedirected = false;
        return was;
    }

    /**
     * Returns the first incarnation of this process that has used the present log. Unlike the incarnation, it changes
     * with a restart, but not with a rejoin.
     *
     * @param hasLog whether the present incarnation has found a log
     */
    public long logOpener(long incarnation, boolean hasLog) {
        logOpener = hasLog && logOpener != 0 ? logOpener : incarnation;
        return logOpener;
    }
}
