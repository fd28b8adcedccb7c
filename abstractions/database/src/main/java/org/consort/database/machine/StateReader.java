package org.consort.database.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.database.LockRequest;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.models.ByteStreamReader;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link StateSnapshot} wrote, row by row. Checks everything, and throws {@link MalformedException} if the
 * data is invalid.
 */
final class StateReader {

    private static final int NONE = 0;
    private static final int MAX_TABLES = Limits.TABLES + Limits.RESERVED_TABLES;
    private static final int MAX_ID_BYTES = 128;
    private static final int VERSION_BYTES = 5 * Long.BYTES + 1 + Integer.BYTES;
    private static final int PROGRESS_INTERVAL_BYTES = 1 << 20;

    private final ByteStreamReader in;
    private final Map<Long, Table> tables = new TreeMap<>();
    private final List<RowVersion> recent = new ArrayList<>();
    private final LongConsumer progress;
    private final List<MemberId> writers = new ArrayList<>();
    private long taken;
    private long reportedBytes;
    private long revision;
    private long floor;

    /**
     * Creates a reader for one snapshot.
     *
     * @param progress called periodically with the memory that the state takes so far, in bytes
     */
    StateReader(ByteStreamReader in, LongConsumer progress) {
        this.progress = progress;
        this.in = in;
    }

    DatabaseState read() throws IOException {
        ByteReader head = in.getSection(SnapshotFormat.ANY_LENGTH);
        revision = natural(head);
        floor = natural(head);
        in.check(floor <= revision, "its oldest revision is greater than its current revision");
        RowStore store = new RowStore(revision, floor, natural(head));
        long epoch = natural(head);
        store.readLimits(head);
        store.expiring().read(head);
        for (int left = head.getInt(0, Integer.MAX_VALUE); left > 0; left--) {
            store.history().skip(natural(head), natural(head));
        }
        for (int left = head.getInt(0, MAX_TABLES + Limits.HISTORY_COMMITS); left > 0; left--) {
            readTable(head, store);
        }
        LockTable locks = new LockTable(natural(head), head.getLong());
        long last = -1;
        for (int left = head.getInt(0, (1 + Limits.RESERVED_TABLES) * Limits.LOCKS); left > 0; left--) {
            LockHold hold = readHold(head);
            in.check(hold.lock() > last, "locks out of order");
            last = hold.lock();
            locks.admit(hold);
        }
        while (head.remaining() > 0) {
            readDelay(head, locks);
        }
        for (Table table : tables.values()) {
            readRows(store, table);
        }
        store.adopt(recent);
        return new DatabaseState(store, locks, epoch);
    }

    private void readTable(ByteReader head, RowStore store) {
        String name = Names.read(head);
        long created = natural(head);
        long quota = head.getLong();
        long dropped = head.getLong(0, revision);
        in.check(
                created <= revision
                        && quota >= 1
                        && quota <= TableInfo.MAX_QUOTA_BYTES
                        && (dropped != 0 || store.directory().tables().size() < MAX_TABLES)
                        && store.directory().get(name) == null,
                "an invalid table");
        Table table = new Table(name, created, quota);
        in.check(tables.put(created, table) == null, "two tables with the same revision");
        if (dropped == 0) {
            store.directory().add(table);
        } else {
            store.adoptDropped(table, dropped);
        }
        for (int left = head.getInt(0, Limits.LEASES - store.leases().all().size()); left > 0; left--) {
            Lease lease = new Lease(table, head.getLong(), head.getLong(1, Limits.MILLIS));
            in.check(lease.id != Lease.NONE && !table.leases.containsKey(lease.id), "an invalid lease");
            store.leases().grant(lease, natural(head));
        }
    }

    private LockHold readHold(ByteReader head) {
        LockHold hold = new LockHold(natural(head), natural(head), head.getId());
        hold.lease = natural(head);
        hold.deadline = natural(head);
        hold.purpose = LockHold.Purpose.of(head.getByte());
        hold.permits = head.getInt();
        if (head.getFlag()) {
            hold.granted(new Receipt(head.getLong(), head.getLong()));
        }
        int claims = head.getInt(0, LockRequest.MAX_SCOPES);
        in.check(claims > 0, "a lock without scopes");
        for (int left = claims; left > 0; left--) {
            Table table = tables.get(head.getLong());
            byte[] from = Fields.key(head, 0);
            Optional<byte[]> to = Fields.rangeEnd(head);
            in.check(
                    table != null && (to.isEmpty() || TransactionExecutor.isIn(from, from, to)),
                    "a lock on an unknown table or an empty range");
            if (table != null) {
                hold.scopes().add(new LockScope(hold, table, from, to, head.getFlag()));
            }
        }
        return hold;
    }

    private static void readDelay(ByteReader head, LockTable locks) {
        LockHold hold = locks.find(head.getLong()).orElseThrow(() -> new MalformedException("a delay without a lock"));
        hold.delay = natural(head);
        hold.isDelayed = head.getFlag();
        head.check(!hold.isDelayed || hold.isHeld() && hold.deadline > 0, "an invalid delay");
    }

    private void readRows(RowStore store, Table table) throws IOException {
        List<RowVersions> rows = new ArrayList<>();
        byte[] before = RowVersion.NO_VALUE;
        for (int length = keyLength(); length != NONE; length = keyLength()) {
            byte[] key = in.getRaw(length);
            in.check(Arrays.compareUnsigned(before, key) < 0, "rows out of order");
            before = key;
            RowVersions versions = new RowVersions(table, key);
            rows.add(versions);
            readVersions(versions);
            reportProgress(length);
            if (table.dropped() == 0) {
                store.adopt(versions);
            }
        }
        table.load(rows);
        if (table.dropped() != 0 && !wasUnused(table)) {
            table.releaseRows(rows);
        }
    }

    private static boolean wasUnused(Table dropped) {
        RowVersions marker = dropped.versions(RowStore.DROP_KEY);
        RowVersion drop = marker == null ? null : marker.head;
        return drop != null && drop.kind == RowVersion.DROPPED_UNUSED;
    }

    private int keyLength() throws IOException {
        return Fields.keyLength(in.fields(Short.BYTES), 0);
    }

    private void reportProgress(int keyBytes) {
        taken += keyBytes + Limits.ROW_HEAP_BYTES;
        if (taken - reportedBytes > PROGRESS_INTERVAL_BYTES) {
            reportedBytes = taken;
            progress.accept(taken);
        }
    }

    private void readVersions(RowVersions versions) throws IOException {
        int count = in.count(Integer.MAX_VALUE);
        in.check(count > 0, "a row without a version");
        @Nullable RowVersion newer = null;
        long bound = revision;
        for (int left = count; left > 0; left--) {
            RowVersion version = readVersion(versions, bound);
            in.check(version.revision > floor || left == 1 && version.isRow(), "a version that should not be kept");
            bound = version.revision - 1;
            if (newer == null) {
                in.check(
                        version.lease() == Lease.NONE
                                || versions.table.dropped() != 0
                                || versions.table.leases.containsKey(version.lease()),
                        "a row with an unknown lease");
                versions.head = version;
            } else {
                newer.previous = version;
            }
            newer = version;
            if (version.revision > floor) {
                recent.add(version);
            }
        }
    }

    private RowVersion readVersion(RowVersions versions, long bound) throws IOException {
        ByteReader fields = in.fields(VERSION_BYTES);
        long at = fields.getLong();
        byte kind = (byte) fields.getByte();
        long expires = natural(fields);
        long created = natural(fields);
        long number = natural(fields);
        long lease = expires == 0 ? fields.getLong() : Lease.NONE;
        long lifeStart = expires == 0 ? at : at - natural(fields);
        int length = fields.getInt();
        in.check(at >= 0 && at <= bound, "versions out of order");
        in.check(kind >= RowVersion.PUT && kind <= RowVersion.EVICTABLE, "a version of unknown kind");
        in.check(length >= 0 && length <= (RowVersion.isRow(kind) ? Limits.VALUE_BYTES : 0), "a value is too large");
        in.check(
                RowVersion.isRow(kind) && !RowVersion.isInQueue(kind) || expires == 0 && lease == Lease.NONE,
                "a deleted row that expires");
        in.check(lifeStart >= 0, "a time to live that began before the log");
        in.check(
                !RowVersion.isInQueue(kind) || versions.key.length > Transaction.SEQUENCE_BYTES,
                "a queued row without a number");
        in.check(created <= at, "a row that was written before it was created");
        byte[] value = in.getRaw(length);
        taken += length;
        MemberId writer = readWriter();
        in.check(writer != null || !RowVersion.needsWriter(kind), "a claim or an ephemeral row without a member");
        return new RowVersion(
                versions, new RowStore.Draft(kind, value, expires, lifeStart, lease, at, writer), created, number);
    }

    private @Nullable MemberId readWriter() throws IOException {
        int number = in.count(writers.size() + 1);
        if (number > writers.size()) {
            writers.add(in.getSection(MAX_ID_BYTES).getId());
        }
        return number == 0 ? null : writers.get(number - 1);
    }

    private static long natural(ByteReader fields) {
        return fields.getLong(0, Long.MAX_VALUE);
    }
}
