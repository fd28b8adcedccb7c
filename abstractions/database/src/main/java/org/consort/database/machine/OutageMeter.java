package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;

/**
 * Measures how long the log was stalled while rows had a time to live, and reports the duration in a log entry. Runs on
 * the group's thread.
 *
 * <p>If members kept running during the outage, the member whose tick is the first after the outage reports it, as
 * measured by its monotonic clock. No tick lies within the outage, so no time is counted twice. After a recovery from
 * disk, only wall clocks are available. In that case all members report, and the shortest reported outage is used. To
 * record when such an outage began, each member periodically writes its wall-clock time to the log, as an outage of
 * length zero.
 */
final class OutageMeter {

    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * The number of ticks after which a member first writes its wall-clock time to the log. The short-lived rows of a
     * topic expire earlier, so they cause no such entry.
     */
    private static final int FIRST_CLOCK_TICKS = 5;

    private static final int CLOCK_TICKS = 600;

    private final StateMachineContext context;
    private final MemberId self;
    private Optional<View> lastView = Optional.empty();
    private boolean isMember;
    private boolean isMeasuring;
    private long lastEntryNanos;
    private long steadyTicks;
    private Optional<ByteBuffer> report = Optional.empty();

    OutageMeter(StateMachineContext context, MemberId self) {
        this.context = context;
        this.self = self;
    }

    void viewChanged(View view, DatabaseState state) {
        ExpiringRows rows = state.store().expiring();
        long revision = state.revisionAt(view.index());
        boolean isRecovery = lastView.filter(
                        last -> last.members().stream().noneMatch(member -> view.contains(member.id())))
                .isPresent();
        lastView = Optional.of(view);
        isMember = view.contains(self);
        rows.viewChanged(view);
        if (isRecovery && !rows.isEmpty()) {
            rows.recovered(view, revision);
            if (isMember) {
                long sinceMillis = rows.clockMillis();
                // Defer the submission, because the member accepts submissions only after this view has been applied.
                context.execute(
                        () -> context.submitUntilOrdered(outage(revision, context.wallClockMillis() - sinceMillis)));
            }
        }
    }

    /**
     * Measures the time since the previous entry, and reports an outage if there was one. Called after each applied
     * entry.
     *
     * @param hasTicked whether the entry has advanced the log's time
     */
    void applied(Entry entry, boolean hasTicked, DatabaseState state) {
        long revision = state.revisionAt(entry.index());
        boolean wasMeasuring = isMeasuring;
        isMeasuring = isMember && !state.store().expiring().isEmpty();
        if (isMeasuring) {
            long now = context.nanoTime();
            if (wasMeasuring && now - lastEntryNanos > MIN_NANOS) {
                report = Optional.of(outage(revision, TimeUnit.NANOSECONDS.toMillis(now - lastEntryNanos)));
            }
            lastEntryNanos = now;
        }
        if (hasTicked) {
            steadyTicks = isMeasuring && report.isEmpty() ? steadyTicks + 1 : 0;
            if (steadyTicks % CLOCK_TICKS == FIRST_CLOCK_TICKS && !entry.isLocal()) {
                context.submitUntilOrdered(outage(revision, 0));
            }
            report.filter(unused -> entry.isLocal()).ifPresent(context::submitUntilOrdered);
            report = Optional.empty();
        }
    }

    private ByteBuffer outage(long revision, long millis) {
        return RequestCodec.outage(revision, Math.max(0, Math.min(millis, Limits.MILLIS)), context.wallClockMillis());
    }
}
