package org.consort.database;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/** The result of a committed transaction. */
public final class CommitResult {

    private final long revision;
    private final List<Optional<Row>> rows;
    private final List<Boolean> branches;
    private final List<RangeResult> ranges;
    private final long databaseRevision;

    /** Copies the lists. */
    @Provisional
    public CommitResult(
            long revision,
            List<Optional<Row>> rows,
            List<Boolean> branches,
            List<RangeResult> ranges,
            long databaseRevision) {
        this.revision = revision;
        this.rows = List.copyOf(rows);
        this.branches = List.copyOf(branches);
        this.ranges = List.copyOf(ranges);
        this.databaseRevision = databaseRevision;
    }

    /** The revision of all the transaction's writes. */
    public long revision() {
        return revision;
    }

    /**
     * Returns the resulting rows, with one element for each {@code get}, {@code add} and {@code claim} step that ran,
     * in order.
     */
    public List<Optional<Row>> rows() {
        return rows;
    }

    /**
     * Returns, for each {@code branch} step that ran, whether its conditions held. An outer branch is listed before the
     * branches that are nested in it.
     */
    public List<Boolean> branches() {
        return branches;
    }

    /** Returns the range results, with one element for each {@code scan} and each range deletion that ran, in order. */
    public List<RangeResult> ranges() {
        return ranges;
    }

    /**
     * The {@linkplain Database#revision revision of the database} after the transaction; less than {@code revision} if
     * the transaction changed no row.
     */
    public long databaseRevision() {
        return databaseRevision;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CommitResult that
                && revision == that.revision
                && rows.equals(that.rows)
                && branches.equals(that.branches)
                && ranges.equals(that.ranges)
                && databaseRevision == that.databaseRevision;
    }

    @Override
    public int hashCode() {
        return Objects.hash(revision, rows, branches, ranges, databaseRevision);
    }

    @Override
    public String toString() {
        return "CommitResult[revision=%s, rows=%s, branches=%s, ranges=%s, databaseRevision=%s]"
                .formatted(revision, rows, branches, ranges, databaseRevision);
    }
}
