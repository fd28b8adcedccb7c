package org.consort.database;

import java.util.Objects;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/** Information about a table at this member. */
public final class TableInfo {

    /** The overhead that each row adds to the size of its table, in bytes. */
    public static final int ROW_OVERHEAD_BYTES = 64;

    /** The default quota of a table: 1 GiB. */
    public static final long DEFAULT_QUOTA_BYTES = 1L << 30;

    /** The largest quota: 1 TiB. */
    public static final long MAX_QUOTA_BYTES = 1L << 40;

    private final String name;
    private final long revision;
    private final long rows;
    private final long bytes;
    private final long quotaBytes;

    /** Creates an instance with these values. */
    @Provisional
    public TableInfo(String name, long revision, long rows, long bytes, long quotaBytes) {
        this.name = name;
        this.revision = revision;
        this.rows = rows;
        this.bytes = bytes;
        this.quotaBytes = quotaBytes;
    }

    /** The table's name. */
    public String name() {
        return name;
    }

    /** The revision at which the table was created. */
    public long revision() {
        return revision;
    }

    /** The number of rows. */
    public long rows() {
        return rows;
    }

    /** The size that counts towards the quota: keys, values, and {@link #ROW_OVERHEAD_BYTES} for each row. */
    public long bytes() {
        return bytes;
    }

    /** The maximum size of the table, in bytes. */
    public long quotaBytes() {
        return quotaBytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TableInfo that
                && name.equals(that.name)
                && revision == that.revision
                && rows == that.rows
                && bytes == that.bytes
                && quotaBytes == that.quotaBytes;
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, revision, rows, bytes, quotaBytes);
    }

    @Override
    public String toString() {
        return "TableInfo[name=%s, revision=%s, rows=%s, bytes=%s, quotaBytes=%s]"
                .formatted(name, revision, rows, bytes, quotaBytes);
    }
}
