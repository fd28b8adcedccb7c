package org.consort.host.kernel.log;

import java.util.Arrays;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Makes sure that a submission is applied once, even if it comes twice because two epochs delivered it: keeps the last
 * sequence number of each member's atomic entries in the log. Replicated: equal at all members at one index, and part
 * of every snapshot.
 */
public final class DuplicateFilter {

    private int[] ordinals = new int[0];
    private long[] watermarks = new long[0];

    /** Row of a member; -1 if it is not in the view. */
    public int row(int ordinal) {
        for (int row = 0; row < ordinals.length; row++) {
            if (ordinals[row] == ordinal) {
                return row;
            }
        }
        return -1;
    }

    /** The last sequence number of a row. */
    public long watermark(int row) {
        return watermarks[row];
    }

    /** Moves the watermark of a row. */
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

    /** Appends the table. */
    public void write(ByteWriter out) {
        out.putInt(ordinals.length);
        for (int row = 0; row < ordinals.length; row++) {
            out.putInt(ordinals[row]).putLong(watermarks[row]);
        }
    }

    /** Replaces this table with one that is read. */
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
