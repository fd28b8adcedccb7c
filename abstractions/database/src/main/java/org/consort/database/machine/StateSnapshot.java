package org.consort.database.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Receipt;
import org.consort.models.ByteStreamWriter;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state as of one revision, while the log continues. Locks, leases and names are captured at once. Rows are read from
 * their versions one by one, so the snapshot needs no memory of its own, except that versions are kept if their rows are
 * overwritten in the meantime. {@link StateReader} reads it.
 */
final class StateSnapshot implements Snapshot {

    static final SnapshotFormat FORMAT = new SnapshotFormat(DatabaseFactory.NAME, 0x43444232);

    private final WriteHistory history;
    private final WriteHistory.Pin pin;
    private final long revision;
    private final DatabaseState source;
    private final byte[] head;
    private final List<Table> tables;

    StateSnapshot(DatabaseState state, long epoch) {
        RowStore store = state.store();
        this.history = store.history();
        this.revision = store.revision();
        // Only the group's thread raises the floor, and this is the group's thread.
        this.pin = Objects.requireNonNull(history.pin(history.floor(), revision));
        this.tables = new ArrayList<>(store.directory().tables());
        tables.sort(Comparator.comparingLong(table -> table.created));
        this.head = head(state, epoch);
        this.source = new DatabaseState(store, state.locks(), epoch);
    }

    /** The state that it was taken from. Unlike the snapshot, that follows the log. */
    DatabaseState source() {
        return source;
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.putBytes(head);
            for (Table table : tables) {
                for (RowVersions versions :
                        table.rows(RowVersion.NO_VALUE, Optional.empty()).values()) {
                    write(out, versions);
                }
                out.fields().putShort(0);
            }
        });
    }

    @Override
    public void close() {
        history.unpin(pin);
    }

    private void write(ByteStreamWriter out, RowVersions rowVersions) throws IOException {
        List<RowVersion> versions = new ArrayList<>(1);
        RowVersion version = rowVersions.at(revision);
        while (version != null && version.revision > pin.from()) {
            versions.add(version);
            version = version.previous;
        }
        if (version != null && version.isRow()) {
            versions.add(version);
        }
        if (versions.isEmpty()) {
            return;
        }
        Fields.putKey(out.fields(), rowVersions.key).putInt(versions.size());
        for (RowVersion each : versions) {
            out.fields().putLong(each.revision).putByte(each.kind).putLong(each.expires);
            out.fields().putLong(each.created).putLong(each.number).putLong(each.lease);
            out.putBytes(each.value);
        }
    }

    private byte[] head(DatabaseState state, long epoch) {
        ByteWriter out = new ByteWriter();
        out.putLong(revision);
        out.putLong(pin.from());
        out.putLong(state.store().ticks());
        out.putLong(epoch);
        out.putInt(tables.size());
        for (Table table : tables) {
            Names.write(out, table.name);
            out.putLong(table.created);
            out.putLong(table.quota);
            out.putInt(table.leases.size());
            table.leases
                    .values()
                    .forEach(
                            lease -> out.putLong(lease.id).putLong(lease.millis).putLong(lease.deadline));
        }
        out.putInt(state.locks().all().size());
        for (LockHold hold : state.locks().all()) {
            write(out, hold);
        }
        return out.toBytes();
    }

    private static void write(ByteWriter out, LockHold hold) {
        out.putLong(hold.lock());
        out.putLong(hold.owner());
        out.putId(hold.member());
        out.putLong(hold.lease);
        out.putLong(hold.deadline);
        out.putByte(hold.purpose.ordinal());
        @Nullable Receipt token = hold.token().orElse(null);
        out.putFlag(token != null);
        if (token != null) {
            out.putLong(token.epoch());
            out.putLong(token.index());
        }
        out.putInt(hold.scopes().size());
        for (LockScope scope : hold.scopes()) {
            out.putLong(scope.table().created);
            Fields.putKey(out, scope.from());
            Fields.putKey(out, scope.to().orElse(RowVersion.NO_VALUE));
            out.putFlag(scope.exclusive());
        }
    }
}
