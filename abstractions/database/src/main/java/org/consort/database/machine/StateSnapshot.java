package org.consort.database.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.models.ByteStreamWriter;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state as of one revision, while the log continues. Locks, leases and table names are captured immediately.
 * Rows are read from their versions one by one, so the snapshot needs no memory of its own, except that versions are
 * kept if their rows are overwritten in the meantime. {@link StateReader} reads the result.
 */
final class StateSnapshot implements Snapshot {

    static final SnapshotFormat FORMAT = new SnapshotFormat(DatabaseFactory.NAME, 0x43444234);

    private final WriteHistory history;
    private final WriteHistory.Pin pin;
    private final long revision;
    private final DatabaseState source;
    private final byte[] head;
    private final List<Table> tables;
    private final List<TableRows> rows;
    private final MemoryBudget budget;
    /**
     * The size of the old row versions that this snapshot keeps alive and has reported to the memory budget. Negative
     * once the snapshot is closed.
     */
    private final AtomicLong keptBytes = new AtomicLong();

    /** The rows of a table. They remain available even if the table is dropped while the snapshot is being written. */
    private record TableRows(Iterable<RowVersions> all, boolean isDropped) {}

    /**
     * Captures the state at its current revision.
     *
     * @param parts the tables and the rows ({@code TABLE/KEY}) to write, in which case no locks are written; null for
     *     the whole state
     */
    StateSnapshot(DatabaseState state, long epoch, @Nullable Set<String> parts, MemoryBudget budget) {
        this.budget = budget;
        RowStore store = state.store();
        this.history = store.history();
        this.revision = store.revision();
        // The pin cannot fail: only the group's thread raises the history's floor, and this code runs on that thread.
        this.pin = Objects.requireNonNull(history.pin(history.floor(), revision, this::keep));
        this.tables = new ArrayList<>(store.directory().tables());
        tables.addAll(store.droppedAfter(pin.from()));
        if (parts != null) {
            tables.removeIf(table -> parts.stream().noneMatch(part -> (part + "/").startsWith(table.name + "/")));
        }
        tables.sort(Comparator.comparingLong(table -> table.created));
        this.rows = tables.stream()
                .map(table -> new TableRows(rowsOf(table, parts), table.dropped() != 0))
                .toList();
        this.head = head(state, epoch, parts == null ? state.locks().all() : List.of());
        this.source = new DatabaseState(store, state.locks(), epoch);
    }

    private static Iterable<RowVersions> rowsOf(Table table, @Nullable Set<String> parts) {
        if (parts == null || parts.contains(table.name)) {
            return table.rows().versions();
        }
        String prefix = table.name + "/";
        return parts.stream()
                .filter(part -> part.startsWith(prefix))
                .map(part -> part.substring(prefix.length()).getBytes(StandardCharsets.UTF_8))
                .sorted(Keyed.KEY_ORDER)
                .flatMap(key -> Stream.ofNullable(table.rows().get(key)))
                .toList();
    }

    /**
     * Returns the live state from which this snapshot was taken. Unlike the snapshot, the live state changes as further
     * entries are applied.
     */
    DatabaseState source() {
        return source;
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.putBytes(head);
            Map<MemberId, Integer> writers = new HashMap<>();
            for (TableRows table : rows) {
                for (RowVersions versions : table.all()) {
                    write(out, versions, table.isDropped(), writers);
                }
                out.fields().putShort(0);
            }
        });
    }

    @Override
    public void close() {
        history.unpin(pin);
        budget.reportSnapshot(-Math.max(0, keptBytes.getAndSet(Long.MIN_VALUE)));
    }

    private void keep(long bytes) {
        if (keptBytes.addAndGet(bytes) > 0) {
            budget.reportSnapshot(bytes);
        }
    }

    private void write(ByteStreamWriter out, RowVersions rowVersions, boolean isDropped, Map<MemberId, Integer> writers)
            throws IOException {
        List<RowVersion> versions = new ArrayList<>(1);
        RowVersion version = rowVersions.at(revision);
        while (version != null && version.revision > pin.from()) {
            versions.add(version);
            version = version.previous;
        }
        // For a dropped table, write only the rows that still appear in the history.
        if (version != null && version.isRow() && !(isDropped && versions.isEmpty())) {
            versions.add(version);
        }
        if (versions.isEmpty()) {
            return;
        }
        Fields.putKey(out.fields(), rowVersions.key).putInt(versions.size());
        for (RowVersion each : versions) {
            out.fields().putLong(each.revision).putByte(each.kind).putLong(each.expires);
            out.fields().putLong(each.created).putLong(each.number);
            out.fields().putLong(each.expires == 0 ? each.lease() : each.revision - each.lifeStart());
            out.putBytes(each.value);
            writeWriter(out, each.writer, writers);
        }
    }

    /**
     * Writes the member that wrote a row version, as a number. Members are numbered from 1 in order of appearance, and
     * the first use of a number is followed by the member's ID.
     */
    private static void writeWriter(ByteStreamWriter out, @Nullable MemberId writer, Map<MemberId, Integer> numbers)
            throws IOException {
        int known = numbers.size();
        int number = writer == null ? 0 : numbers.computeIfAbsent(writer, first -> known + 1);
        out.fields().putInt(number);
        if (writer != null && number > known) {
            out.putBytes(new ByteWriter().putId(writer).toBytes());
        }
    }

    private byte[] head(DatabaseState state, long epoch, Collection<LockHold> locks) {
        ByteWriter out = new ByteWriter();
        out.putLong(revision);
        out.putLong(pin.from());
        out.putLong(state.store().ticks());
        out.putLong(epoch);
        out.putLong(state.store().limitBytes()).putLong(history.limitBytes());
        state.store().expiring().write(out);
        out.putList(
                state.store().history().skipped().entrySet(),
                (to, gap) -> to.putLong(gap.getKey()).putLong(gap.getValue()));
        out.putInt(tables.size());
        for (Table table : tables) {
            Names.write(out, table.name);
            out.putLong(table.created);
            out.putLong(table.quota);
            out.putLong(table.dropped());
            out.putInt(table.leases.size());
            table.leases
                    .values()
                    .forEach(
                            lease -> out.putLong(lease.id).putLong(lease.millis).putLong(lease.deadline));
        }
        out.putLong(state.locks().tokenBase()).putLong(state.locks().timeline());
        out.putInt(locks.size());
        for (LockHold hold : locks) {
            write(out, hold);
        }
        // The delays come last, so that a state without them has the format of level 0.
        for (LockHold hold : locks) {
            if (hold.delay > 0) {
                out.putLong(hold.lock()).putLong(hold.delay).putFlag(hold.isDelayed);
            }
        }
        return out.toBytes();
    }

    private static void write(ByteWriter out, LockHold hold) {
        out.putLong(hold.lock());
        out.putLong(hold.owner());
        out.putId(hold.member());
        out.putLong(hold.lease);
        out.putLong(hold.deadline);
        out.putByte(hold.purpose.ordinal()).putInt(hold.permits);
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
