package org.consort.host.kernel.log;

import java.util.Arrays;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Ensures that a submission is applied only once, even if two epochs have delivered it. For each member of the view, it
 * keeps a row with the last sequence number (the watermark) of that member's entries. The filter for atomic entries is
 * replicated: it is equal at all members at the same index, and is part of every snapshot.
 */
public final class DuplicateFilter {

    private int[] ordinals = new int[0];
    private long[] watermarks = new long[0];

    /** Returns the row of the member with the given ordinal, or -1 if that member is not in the view. */
    public int row(int ordinal) {
        for (int row = 0; row < ordinals.length; row++) {
            if (ordinals[row] == ordinal) {
                return row;
            }
        }
        return -1;
    }

    /** Returns the last sequence number that was applied for the member in the given row. */
    public long watermark(int row) {
        return watermarks[row];
    }

    /** Sets the last sequence number that was applied for the member in the given row. */
    public void advance(int row, long seq) {
        watermarks[row] = seq;
    }

    /** Keeps the rows of the view's members, and adds rows for new ones. Ordinals are never reused. */
    public void retain(View view) {
        int[] nextOrdinals = view.members().stream().mapToInt(Member::ordinal).toArray();
        long[] next = new long[nextOrdinals.length];
        for (int i = 0; i < next.length; i++) {
            int row = row(nextOrdinals[i]);
            next[i] = row < 0 ? 0 : watermarks[row];
        }
        ordinals = nextOrdinals;
        watermarks = next;
    }

    /** Serializes this filter's state, for inclusion in a snapshot. */
    public void write(ByteWriter out) {
        out.putInt(ordinals.length);
        for (int row = 0; row < ordinals.length; row++) {
            out.putInt(ordinals[row]).putLong(watermarks[row]);
        }
    }

    /** Replaces the content of this table with the table in the input. */
    public void read(ByteReader in) {
        int count = in.count(Integer.MAX_VALUE, Integer.BYTES + Long.BYTES);
        ordinals = new int[count];
        watermarks = new long[count];
        for (int row = 0; row < count; row++) {
            ordinals[row] = in.getInt();
            watermarks[row] = in.getLong();
        }
    }

    @Override
    public String toString() {
        return Arrays.toString(ordinals) + " " + Arrays.toString(watermarks);
    }
}
