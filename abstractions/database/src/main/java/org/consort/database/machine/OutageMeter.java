package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;

/**
 * Measures how long the log was stalled while rows had a time to live, and reports that in an entry. Group's thread.
 *
 * <p>If members have lived through the outage, the one whose tick comes first afterwards reports it, by its monotonic
 * clock. No tick lies in between, so no time counts twice. After a recovery there are only wall clocks. Then all
 * members report, and the shortest outage counts. For its beginning, each member puts its clock into the log from time
 * to time, as an outage of no length.
 */
final class OutageMeter {

    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Later than the rows of a topic expire. */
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
                // The member accepts submissions only after this view.
                context.execute(
                        () -> context.submitUntilOrdered(outage(revision, context.wallClockMillis() - sinceMillis)));
            }
        }
    }

    /** @param hasTicked whether the entry has advanced the log's time */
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
