package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;
import org.consort.host.base.wire.Original;
import org.consort.internal.Digests;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Remembers the receipts and checksums of messages that were submitted with an id, so that a message that is submitted
 * again, at any member, is delivered once. It is replicated: equal at all members at the same index, and part of every
 * snapshot.
 *
 * <p>It remembers at least the last {@value #REMEMBERED} ids, and at most twice as many: when the younger half is full,
 * the older half is dropped.
 */
public final class SubmissionIds {

    /** The minimum number of recent submission IDs that are remembered. */
    public static final int REMEMBERED = 1 << 17;

    private final int remembered;
    private final MessageDigest digest = Digests.sha256();
    private ReceiptTable young = new ReceiptTable();
    private ReceiptTable old = new ReceiptTable();

    /** Creates an empty table. */
    public SubmissionIds() {
        this(REMEMBERED);
    }

    SubmissionIds(int remembered) {
        this.remembered = remembered;
    }

    /**
     * Adds an id with its message, unless the id is already known.
     *
     * @return the earlier message with this id; empty if this is the first one
     */
    public Optional<Original> take(ByteBuffer id, Original message) {
        digest.update(id);
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        long high = hash.getLong();
        long low = hash.getLong();
        Optional<Original> known = young.find(high, low).or(() -> old.find(high, low));
        if (known.isEmpty()) {
            if (young.size() == remembered) {
                old = young;
                young = new ReceiptTable();
            }
            young.add(high, low, message);
        }
        return known;
    }

    /** Serializes the remembered IDs, for inclusion in a snapshot. */
    public void write(ByteWriter out, boolean hasChecksums) {
        old.write(out, hasChecksums);
        young.write(out, hasChecksums);
    }

    /**
     * Replaces the content of this table with the table in the input.
     *
     * @throws MalformedException if the input is malformed
     */
    public void read(ByteReader in, boolean hasChecksums) {
        old = ReceiptTable.read(in, remembered, hasChecksums);
        young = ReceiptTable.read(in, remembered, hasChecksums);
    }
}
