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
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The rows that have a time to live, in the order in which they expire.
 *
 * <p>Ticks stop during an outage. Afterwards, the length of the outage is subtracted from the remaining lifetime of all
 * rows that existed before it. Row versions are immutable, so this class stores that adjustment, the rows'
 * <em>age</em>. {@link OutageMeter} explains how outages are measured. Runs on the group's thread.
 */
final class ExpiringRows {

    private static final long NO_REPORT = Long.MAX_VALUE;

    /**
     * Maps the revision at which an outage ended to the number of ticks by which outages have aged the rows. An entry
     * applies to the rows whose time to live was set before its revision, but not before the revision of the previous
     * entry.
     */
    private final NavigableMap<Long, Long> ages = new TreeMap<>();

    private final TreeSet<RowVersion> rows =
            new TreeSet<>(Comparator.comparingLong(this::deadline).thenComparing(RowVersion.BY_ROW));
    /** The members that have yet to report the outage that ended at {@link #recoveryRevision}. */
    private final Set<MemberId> awaited = new TreeSet<>();

    private long recoveryRevision;
    private long shortestMillis = NO_REPORT;
    /** The latest wall-clock time in the members' reports of the outage that ended with the last recovery. */
    private long reportedClockMillis;

    private long clockMillis;

    boolean isEmpty() {
        return rows.isEmpty();
    }

    int size() {
        return rows.size();
    }

    Stream<RowVersion> all() {
        return rows.stream();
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

    /**
     * Returns the tick at which a row with a time to live expires, adjusted for outages. The result may be negative.
     */
    long deadline(RowVersion row) {
        Map.Entry<Long, Long> age = ages.higherEntry(row.lifeStart());
        return row.expires - (age == null ? 0 : age.getValue());
    }

    /**
     * Returns the rows that have expired by the given tick, earliest deadline first, and at most {@code Limits.EXPIRED}
     * of them.
     */
    List<RowVersion> expired(long ticks) {
        return rows.stream()
                .takeWhile(row -> deadline(row) <= ticks)
                .limit(Limits.EXPIRED)
                .toList();
    }

    /**
     * Returns the last time at which the group is known to have been running, according to the members' wall clock that
     * is furthest ahead. Using a slower clock would overestimate the next outage.
     */
    long clockMillis() {
        return clockMillis;
    }

    void ticked() {
        clockMillis += Limits.TICK_MILLIS;
    }

    /**
     * Advances the recorded wall-clock time to the timestamp of an entry that was just applied. The time is reset when
     * no expiring row is left and after a recovery, so a wrong clock has no lasting effect.
     */
    void advanceClock(long millis) {
        clockMillis = rows.isEmpty() ? 0 : Math.max(clockMillis, millis);
    }

    /**
     * Records that the group has recovered with the given view, and starts waiting for each member of the view to
     * report the length of the outage.
     */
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

    /** Applies a member's report of an outage that ended at the given revision. */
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
        // Only the newer rows need to be sorted in again. All older rows age by the same amount, so they keep their
        // relative order.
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

    /** Writes the state of this object to a snapshot, except for the rows themselves. */
    void write(ByteWriter out) {
        out.putLong(clockMillis)
                .putLong(recoveryRevision)
                .putLong(shortestMillis)
                .putLong(reportedClockMillis);
        out.putList(List.copyOf(awaited), ByteWriter::putId).putInt(ages.size());
        ages.forEach((revision, age) -> out.putLong(revision).putLong(age));
    }

    /** Reads the state that {@code write} has written. Must be called before any rows are added. */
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
