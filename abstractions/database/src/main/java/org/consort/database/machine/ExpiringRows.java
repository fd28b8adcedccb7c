package org.consort.database.machine;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The rows that have a time to live, in the order in which they expire.
 *
 * <p>Ticks stop during an outage. Afterwards, the rows from before it age by its length. Versions are immutable, so
 * this class keeps that age. {@link OutageMeter} explains how outages are measured. Group's thread.
 */
final class ExpiringRows {

    private static final long NO_REPORT = Long.MAX_VALUE;

    /**
     * The rows whose time to live was set before a revision, but not before the previous one, have aged by so many
     * ticks.
     */
    private final NavigableMap<Long, Long> ages = new TreeMap<>();

    private final TreeSet<RowVersion> rows =
            new TreeSet<>(Comparator.comparingLong(this::deadline).thenComparing(RowVersion.BY_ROW));
    /** The members that have yet to report the outage that ended at {@link #recoveryRevision}. */
    private final Set<MemberId> awaited = new TreeSet<>();

    private long recoveryRevision;
    private long shortestMillis = NO_REPORT;
    /** The clock that is furthest ahead among those reports. */
    private long reportedClockMillis;

    private long clockMillis;

    boolean isEmpty() {
        return rows.isEmpty();
    }

    int size() {
        return rows.size();
    }

    void add(RowVersion row) {
        rows.add(row);
    }

    void remove(RowVersion row) {
        rows.remove(row);
    }

    void forget(Table table) {
        rows.removeIf(row -> row.versions.table == table);
    }

    /** The tick at which a row with a time to live expires. It may be negative. */
    long deadline(RowVersion row) {
        Map.Entry<Long, Long> age = ages.higherEntry(row.lifeStart());
        return row.expires - (age == null ? 0 : age.getValue());
    }

    /** The first rows that have expired. */
    List<RowVersion> expired(long ticks) {
        return rows.stream()
                .takeWhile(row -> deadline(row) <= ticks)
                .limit(Limits.EXPIRED)
                .toList();
    }

    /**
     * When the group was last known to run, by the wall clock that is furthest ahead. Any other would make the next
     * outage seem longer.
     */
    long clockMillis() {
        return clockMillis;
    }

    void ticked() {
        clockMillis += Limits.TICK_MILLIS;
    }

    /** Called after an entry with this time. A wrong clock is forgotten when no row is left, and after a recovery. */
    void advanceClock(long millis) {
        clockMillis = rows.isEmpty() ? 0 : Math.max(clockMillis, millis);
    }

    /** The group has recovered with this view. Each of its members will report the outage. */
    void recovered(View view, long revision) {
        awaited.clear();
        view.members().forEach(member -> awaited.add(member.id()));
        recoveryRevision = revision;
        reportedClockMillis = 0;
        shortestMillis = NO_REPORT;
    }

    void viewChanged(View view) {
        if (awaited.removeIf(member -> !view.contains(member))) {
            ageIfAllReported();
        }
    }

    /** A member reports an outage that ended at this revision. */
    void reported(MemberId member, long revision, long millis, long nowMillis) {
        advanceClock(nowMillis);
        if (revision != recoveryRevision) {
            age(revision, millis);
        } else if (awaited.remove(member)) {
            shortestMillis = Math.min(shortestMillis, millis);
            reportedClockMillis = Math.max(reportedClockMillis, nowMillis);
            ageIfAllReported();
        }
    }

    private void ageIfAllReported() {
        if (awaited.isEmpty() && shortestMillis != NO_REPORT) {
            clockMillis = reportedClockMillis;
            age(recoveryRevision, shortestMillis);
        }
    }

    private void age(long revision, long millis) {
        long ticks = millis / Limits.TICK_MILLIS - Limits.INSTANT_TICKS;
        if (ticks <= 0) {
            return;
        }
        // The older rows all age alike, and so keep their order.
        List<RowVersion> newer =
                rows.stream().filter(row -> row.lifeStart() >= revision).toList();
        newer.forEach(rows::remove);
        Map.Entry<Long, Long> soFar = ages.ceilingEntry(revision);
        ages.put(revision, soFar == null ? 0 : soFar.getValue());
        ages.headMap(revision, true).replaceAll((before, age) -> age + ticks);
        rows.addAll(newer);
        Set<Long> used = new HashSet<>();
        rows.forEach(row -> Optional.ofNullable(ages.higherKey(row.lifeStart())).ifPresent(used::add));
        ages.keySet().retainAll(used);
    }

    /** Writes everything but the rows. */
    void write(ByteWriter out) {
        out.putLong(clockMillis)
                .putLong(recoveryRevision)
                .putLong(shortestMillis)
                .putLong(reportedClockMillis);
        out.putList(List.copyOf(awaited), ByteWriter::putId).putInt(ages.size());
        ages.forEach((revision, age) -> out.putLong(revision).putLong(age));
    }

    /** Called before rows are added. */
    void read(ByteReader in) {
        clockMillis = in.getLong();
        recoveryRevision = in.getLong();
        shortestMillis = in.getLong();
        reportedClockMillis = in.getLong();
        awaited.addAll(in.getList(Short.MAX_VALUE, ByteReader::getId));
        for (int left = in.getInt(0, Integer.MAX_VALUE); left > 0; left--) {
            ages.put(in.getLong(), in.getLong(0, Long.MAX_VALUE));
        }
    }
}
