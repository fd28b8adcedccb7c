package org.consort.database.machine;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Receipt;
import org.consort.spi.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state as of one revision, while the log continues. Locks and names are captured at once. Rows are read from
 * their versions one by one, so the snapshot needs no memory of its own, except that versions are kept if their rows are
 * overwritten in the meantime. {@link StateReader} reads it.
 */
final class StateSnapshot implements Snapshot {

    static final int MAGIC = 0x43444231;
    static final int END = 0x454e4421;
    private static final int BUFFER_BYTES = 1 << 16;

    private final WriteHistory history;
    private final WriteHistory.Pin pin;
    private final long revision;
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
    }

    @Override
    public void writeTo(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, BUFFER_BYTES));
        out.write(head);
        for (Table table : tables) {
            for (RowVersions versions :
                    table.rows(RowVersion.NO_VALUE, Optional.empty()).values()) {
                write(out, versions);
            }
            out.writeShort(0);
        }
        out.writeInt(END);
        out.flush();
    }

    @Override
    public void close() {
        history.unpin(pin);
    }

    private void write(DataOutputStream out, RowVersions rowVersions) throws IOException {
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
        out.writeShort(rowVersions.key.length);
        out.write(rowVersions.key);
        out.writeInt(versions.size());
        for (RowVersion each : versions) {
            out.writeLong(each.revision);
            out.writeByte(each.kind);
            out.writeLong(each.expires);
            out.writeInt(each.value.length);
            out.write(each.value);
        }
    }

    private byte[] head(DatabaseState state, long epoch) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeLong(revision);
            out.writeLong(pin.from());
            out.writeLong(state.store().ticks());
            out.writeLong(epoch);
            out.writeInt(tables.size());
            for (Table table : tables) {
                out.writeUTF(table.name);
                out.writeLong(table.created);
                out.writeLong(table.quota);
            }
            out.writeInt(state.locks().all().size());
            for (LockHold hold : state.locks().all()) {
                write(out, hold);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, LockHold hold) throws IOException {
        out.writeLong(hold.lock());
        out.writeLong(hold.owner());
        out.writeUTF(hold.member().name());
        out.writeLong(hold.member().incarnation());
        out.writeLong(hold.lease);
        out.writeLong(hold.deadline);
        out.writeByte(hold.purpose.ordinal());
        @Nullable Receipt token = hold.token().orElse(null);
        out.writeBoolean(token != null);
        if (token != null) {
            out.writeLong(token.epoch());
            out.writeLong(token.index());
        }
        out.writeInt(hold.scopes().size());
        for (LockScope scope : hold.scopes()) {
            out.writeLong(scope.table().created);
            write(out, scope.from());
            write(out, scope.to().orElse(RowVersion.NO_VALUE));
            out.writeBoolean(scope.exclusive());
        }
    }

    private static void write(DataOutputStream out, byte[] key) throws IOException {
        out.writeShort(key.length);
        out.write(key);
    }
}
