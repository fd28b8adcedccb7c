package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.control.Decision;
import org.consort.control.History;
import org.consort.control.HistoryHead;
import org.consort.control.HistoryRecord;
import org.consort.internal.Digests;
import org.jspecify.annotations.Nullable;

/**
 * The history as a hash chain: each link's hash covers its change, its decision and the previous link. Only the group's
 * thread appends links, but any thread may read.
 */
final class HashChain {

    static final int HASH_BYTES = 32;

    private final AtomicReferenceArray<@Nullable Link> kept;
    private final MessageDigest digest = Digests.sha256();
    private final ByteBuffer fixed = ByteBuffer.allocate(45).order(ByteOrder.LITTLE_ENDIAN);
    private volatile Tip tip = new Tip(0, new byte[HASH_BYTES]);

    /** Creates an empty chain that retains the given number of most recent records. */
    HashChain(int records) {
        kept = new AtomicReferenceArray<>(records);
    }

    /** The metadata of a decided change, which its hash covers in addition to the bytes of the change. */
    record Facts(Receipt receipt, long decidedAt, String type, MemberId origin, Decision.Status status) {}

    /** One retained record of the history. The hash array is never modified. */
    record Link(long number, Facts facts, byte[] hash) {}

    /** The sequence number and the hash of the newest link in the chain. */
    record Tip(long count, byte[] hash) {}

    /** Appends a link for a decided change to the chain. Consumes the remaining bytes of both buffers. */
    void append(Facts facts, ByteBuffer change, ByteBuffer results) {
        long number = tip.count + 1;
        fixed.clear();
        fixed.putLong(number).putLong(facts.receipt.epoch()).putLong(facts.receipt.index());
        fixed.putLong(facts.decidedAt).put((byte) facts.status.ordinal()).putLong(facts.origin.incarnation());
        fixed.putInt(change.remaining());
        digest.update(tip.hash);
        digest.update(fixed.array());
        digest.update(facts.origin.name().getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
        digest.update(change);
        digest.update(results);
        Link link = new Link(number, facts, digest.digest());
        // Store the record first, so that a reader that sees the new tip also finds the record.
        keep(link);
        tip = new Tip(number, link.hash);
    }

    Tip tip() {
        return tip;
    }

    /** Returns the number and hash of the newest link, as the public API presents them. */
    HistoryHead head() {
        Tip now = tip;
        return new HistoryHead(now.count, hex(now.hash));
    }

    /** Returns the retained links up to the tip, oldest first. */
    List<Link> links() {
        return links(tip);
    }

    History history() {
        Tip now = tip;
        List<HistoryRecord> records = new ArrayList<>();
        for (Link link : links(now)) {
            Facts f = link.facts;
            records.add(
                    new HistoryRecord(link.number, f.receipt, f.decidedAt, f.type, f.origin, f.status, hex(link.hash)));
        }
        return new History(new HistoryHead(now.count, hex(now.hash)), records);
    }

    /** Replaces this chain with that of another member. */
    void restore(Tip newTip, List<Link> links) {
        for (int i = 0; i < kept.length(); i++) {
            kept.set(i, null);
        }
        links.forEach(this::keep);
        tip = newTip;
    }

    static byte[] sha256(ByteBuffer bytes) {
        MessageDigest digest = Digests.sha256();
        digest.update(bytes.duplicate());
        return digest.digest();
    }

    private List<Link> links(Tip upTo) {
        List<Link> links = new ArrayList<>();
        for (long number = Math.max(1, upTo.count - kept.length() + 1); number <= upTo.count; number++) {
            Link link = kept.get((int) (number % kept.length()));
            if (link != null && link.number == number) {
                links.add(link);
            } else {
                // This link was overwritten during the read, or was not part of the restored state. Drop the earlier
                // links so that the result has no gap.
                links.clear();
            }
        }
        return links;
    }

    private void keep(Link link) {
        kept.set((int) (link.number % kept.length()), link);
    }

    private static String hex(byte[] hash) {
        return HexFormat.of().formatHex(hash);
    }
}
