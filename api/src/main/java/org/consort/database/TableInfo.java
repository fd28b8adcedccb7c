package org.consort.database;

/**
 * Information about a table at this member.
 *
 * @param name the table's name
 * @param revision the revision at which it was created
 * @param rows the number of rows
 * @param bytes the size that counts towards the quota: keys, values, and {@link #ROW_OVERHEAD_BYTES} for each row
 * @param quotaBytes the maximum size
 */
public record TableInfo(String name, long revision, long rows, long bytes, long quotaBytes) {

    /** The overhead that each row adds to the size of its table, in bytes. */
    public static final int ROW_OVERHEAD_BYTES = 64;

    /** The default quota of a table: 1 GiB. */
    public static final long DEFAULT_QUOTA_BYTES = 1L << 30;

    /** The largest quota: 1 TiB. */
    public static final long MAX_QUOTA_BYTES = 1L << 40;
}
