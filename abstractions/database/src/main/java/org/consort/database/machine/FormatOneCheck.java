package org.consort.database.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.DatabaseError;
import org.consort.spi.ByteReader;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;

/**
 * Applies a log offline, and reports the first entry that may have had another result in format 1. The rules differ in
 * four ways. Unlike format 1, today's database
 *
 * <ul>
 *   <li>drops the table of an empty map to create a table at the limit;
 *   <li>counts dropped tables against the size of the history, which may therefore end sooner;
 *   <li>counts the checks of unchanged ranges against a transaction's budget;
 *   <li>subtracts an outage from a row's time to live even if the row was updated before the outage was reported.
 * </ul>
 */
final class FormatOneCheck implements StateMachine {

    /** The first byte of the response to a refused request. */
    private static final int REJECTED = 0;

    private final DatabaseStateMachine machine;
    private final Consumer<String> differences;

    /** The rows whose time to live is shorter than in format 1, with the revision that has set it. */
    private final Map<RowVersions, Long> aged = new HashMap<>();

    /** The revision at which the last reported outage ended. */
    private long outageEnd;

    private boolean hasDroppedTable;
    private boolean isOver;

    FormatOneCheck(DatabaseStateMachine machine, Consumer<String> differences) {
        this.machine = machine;
        this.differences = differences;
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        if (isOver) {
            return NOTHING;
        }
        ByteReader in = ByteReader.of(entry.payload());
        int kind = in.hasRemaining() ? in.getByte() : 0;
        if (kind == RequestCodec.LIMITS && in.remaining() > 2 * Long.BYTES) {
            in.skip(2 * Long.BYTES);
            kind = in.getByte();
        }
        hasDroppedTable |= kind == RequestCodec.DROP;
        switch (kind) {
            case RequestCodec.CREATE -> create(entry);
            case RequestCodec.TRANSACTION,
                    RequestCodec.YIELDING_TRANSACTION,
                    RequestCodec.LARGE_TRANSACTION,
                    RequestCodec.SHARED_TRANSACTION -> transaction(entry);
            case RequestCodec.OUTAGE -> {
                outageEnd = in.remaining() < Long.BYTES ? outageEnd : in.getLong();
                expire(entry, () -> findAgedRows(() -> machine.apply(entry)));
            }
            case RequestCodec.TICK -> expire(entry, () -> machine.apply(entry));
            // Format 1 has no such request, so this log has format 2.
            case RequestCodec.DROP_IF_UNUSED -> isOver = true;
            default -> machine.apply(entry);
        }
        return NOTHING;
    }

    private void create(Entry entry) {
        Set<Table> dropped = new HashSet<>(store().directory().tables());
        machine.apply(entry);
        store().directory().tables().forEach(dropped::remove);
        dropped.forEach(table -> found(entry, "would drop table '" + table.name + "' at the limit of tables"));
    }

    private void transaction(Entry entry) {
        ByteReader response = ByteReader.of(machine.apply(new Local(entry)));
        if (response.hasRemaining() && response.getByte() == REJECTED) {
            DatabaseError error = DatabaseError.values()[response.getByte()];
            String detail = response.getText();
            boolean lacksHistory = error == DatabaseError.COMPACTED
                    || error == DatabaseError.CONFLICT && detail.startsWith("the writes after revision");
            if (lacksHistory && hasDroppedTable) {
                found(entry, "needs a revision that would no longer be in the history");
            } else if (error == DatabaseError.LIMIT && detail.contains("writes of the history")) {
                found(entry, "would pass too many writes of the history");
            }
        }
    }

    private void expire(Entry entry, Runnable apply) {
        aged.entrySet().removeIf(each -> {
            RowVersion row = each.getKey().row();
            return row == null || row.expires == 0 || row.lifeStart() != each.getValue();
        });
        apply.run();
        aged.keySet().stream()
                .filter(versions -> versions.row() == null)
                .forEach(versions ->
                        found(entry, "would let a row of table '" + versions.table.name + "' expire early"));
    }

    @Override
    public void viewChanged(View view) {
        // A reported outage takes effect when the members that have not reported it have left.
        findAgedRows(() -> machine.viewChanged(view));
    }

    /** Finds the rows that were updated after the end of the outage, and whose deadline the action moves. */
    private void findAgedRows(Runnable action) {
        ExpiringRows expiring = store().expiring();
        Map<RowVersion, Long> deadlines = expiring.all()
                .filter(row -> row.lifeStart() < outageEnd && outageEnd <= row.revision)
                .collect(Collectors.toMap(row -> row, expiring::deadline));
        action.run();
        deadlines.forEach((row, deadline) -> {
            if (expiring.deadline(row) != deadline) {
                aged.put(row.versions, row.lifeStart());
            }
        });
    }

    private RowStore store() {
        return machine.state().store();
    }

    private void found(Entry entry, String what) {
        differences.accept("the entry at log index " + entry.index() + " " + what + ", unlike in format 1");
        isOver = true;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
        hasDroppedTable = !store().droppedAfter(0).isEmpty();
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    /** An entry as its sender sees it, because only the sender learns why it was refused. */
    private record Local(Entry entry) implements Entry {
        @Override
        public boolean isLocal() {
            return true;
        }

        @Override
        public long index() {
            return entry.index();
        }

        @Override
        public long epoch() {
            return entry.epoch();
        }

        @Override
        public MemberId sender() {
            return entry.sender();
        }

        @Override
        public int ordinal() {
            return entry.ordinal();
        }

        @Override
        public Slab slab() {
            return entry.slab();
        }

        @Override
        public int offset() {
            return entry.offset();
        }

        @Override
        public int length() {
            return entry.length();
        }

        @Override
        public ByteBuffer payload() {
            return entry.payload();
        }
    }
}
