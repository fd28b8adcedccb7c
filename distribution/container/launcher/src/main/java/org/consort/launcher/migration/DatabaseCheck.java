package org.consort.launcher.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.host.durable.backup.OfflineModel;
import org.consort.host.durable.backup.SavedState;
import org.consort.spi.ByteReader;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;

/**
 * Applies the entries of format 1 to today's database, and finds the first one that may have had another result. The
 * rules differ in four ways. Unlike format 1, today's database
 *
 * <ul>
 *   <li>drops the table of an empty map to create a table at the limit;
 *   <li>counts dropped tables against the size of the history, which may therefore end sooner;
 *   <li>counts the checks of unchanged ranges against a transaction's budget;
 *   <li>subtracts an outage from a row's time to live even if the row was updated before the outage was reported.
 * </ul>
 *
 * <p>The check may also find an entry whose result is the same.
 */
final class DatabaseCheck implements StateMachine {

    private static final int CREATE = 5;
    private static final int TICK = 11;
    private static final int OUTAGE = 18;
    private static final int LIMITS = 19;
    private static final Set<Integer> TRANSACTIONS = Set.of(4, 14, 20, 21);

    /** The first byte of the response to a refused request. */
    private static final int REJECTED = 0;

    /** A shorter outage does not shorten any time to live. */
    private static final long MIN_OUTAGE_MILLIS = 300;

    private static final int ROWS_AT_ONCE = 1024;

    private record Place(String table, Key key) {}

    private final Database database;
    private final StateMachine machine;
    private final List<String> findings;

    /** The rows whose time to live, if they have one, may be shorter than in format 1. */
    private final Set<Place> aged = new HashSet<>();

    /** The members that have not reported the outage of the last restart of all nodes. */
    private final Set<MemberId> awaited = new HashSet<>();

    private Optional<View> lastView = Optional.empty();

    /** The revision at which the last reported outage ended. */
    private long outageEnd = Long.MAX_VALUE;

    private DatabaseCheck(Database database, StateMachine machine, List<String> findings) {
        this.database = database;
        this.machine = machine;
        this.findings = findings;
    }

    /** Throws if a node that restores this state might lose an acknowledged write, or execute a refused one. */
    static void run(SavedState saved) throws IOException {
        List<String> findings = new ArrayList<>();
        if (!saved.tail().isEmpty()) {
            OfflineModel.load(saved, Database.class, (api, machine) -> new DatabaseCheck(api, machine, findings));
        }
        if (!findings.isEmpty()) {
            throw new IOException("nothing was converted, because this version may give an entry of the database"
                    + " another result: " + findings.get(0) + ". Start the group from this data with the version that"
                    + " wrote it, take a backup at each node while nothing writes, and convert those backups");
        }
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        if (!findings.isEmpty()) {
            return NOTHING;
        }
        ByteReader in = ByteReader.of(entry.payload());
        int kind = in.hasRemaining() ? in.getByte() : 0;
        if (kind == LIMITS && in.remaining() > 2 * Long.BYTES) {
            in.skip(2 * Long.BYTES);
            kind = in.getByte();
        }
        if (kind == OUTAGE && in.remaining() == 3 * Long.BYTES) {
            reported(entry.sender(), in.getLong(), in.getLong());
        }
        if (kind == CREATE) {
            create(entry);
        } else if (TRANSACTIONS.contains(kind)) {
            transaction(entry);
        } else if ((kind == TICK || kind == OUTAGE) && !aged.isEmpty()) {
            expire(entry);
        } else {
            machine.apply(entry);
        }
        return NOTHING;
    }

    private void create(Entry entry) {
        Set<String> dropped = new HashSet<>(database.tables().keySet());
        machine.apply(entry);
        dropped.removeAll(database.tables().keySet());
        dropped.forEach(
                table -> found(entry, "was refused at the limit of tables, but would now drop '" + table + "'"));
    }

    private void transaction(Entry entry) {
        ByteReader response = ByteReader.of(machine.apply(new Local(entry)));
        if (response.hasRemaining() && response.getByte() == REJECTED) {
            DatabaseError error = DatabaseError.values()[response.getByte()];
            String detail = response.getText();
            if (error == DatabaseError.COMPACTED
                    || error == DatabaseError.CONFLICT && detail.startsWith("the writes after revision")) {
                found(entry, "needs a revision that would no longer be in the history");
            } else if (error == DatabaseError.LIMIT && detail.contains("writes of the history")) {
                found(entry, "would pass too many writes of the history");
            }
        }
    }

    private void expire(Entry entry) {
        try (DatabaseSnapshot before = database.snapshot()) {
            machine.apply(entry);
            if (database.revision() == before.revision()) {
                return;
            }
            Set<String> tables = database.tables().keySet();
            for (Place row : List.copyOf(aged)) {
                if (database.get(row.table(), row.key()).isEmpty()) {
                    aged.remove(row);
                    if (tables.contains(row.table())
                            && before.get(row.table(), row.key()).isPresent()) {
                        found(entry, "would let row " + row.key() + " of table '" + row.table() + "' expire early");
                    }
                }
            }
        }
    }

    private void reported(MemberId sender, long end, long millis) {
        awaited.remove(sender);
        if (millis >= MIN_OUTAGE_MILLIS) {
            outageEnd = end;
            findAgedRows();
        }
    }

    @Override
    public void viewChanged(View view) {
        // The reported outage takes effect when the members that have not reported it have left.
        if (awaited.removeIf(member -> !view.contains(member)) && outageEnd != Long.MAX_VALUE) {
            findAgedRows();
        }
        if (lastView.filter(last -> last.members().stream().noneMatch(member -> view.contains(member.id())))
                .isPresent()) {
            view.members().forEach(member -> awaited.add(member.id()));
            outageEnd = Long.MAX_VALUE;
        }
        lastView = Optional.of(view);
        machine.viewChanged(view);
    }

    /** Finds the rows that were written again after the outage. A row does not show whether an update did that. */
    private void findAgedRows() {
        try (DatabaseSnapshot snapshot = database.snapshot()) {
            for (String table : database.tables().keySet()) {
                List<Row> rows = snapshot.scan(table, KeyRange.all(), ROWS_AT_ONCE);
                while (!rows.isEmpty()) {
                    rows.stream()
                            .filter(row -> row.revision() >= outageEnd && row.version() > 1 && row.lease() == 0)
                            .forEach(row -> aged.add(new Place(table, row.key())));
                    Key next = rows.get(rows.size() - 1).key().next();
                    rows = snapshot.scan(table, new KeyRange(next, Optional.empty()), ROWS_AT_ONCE);
                }
            }
        }
    }

    private void found(Entry entry, String what) {
        findings.add("the entry at log index " + entry.index() + " " + what);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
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
