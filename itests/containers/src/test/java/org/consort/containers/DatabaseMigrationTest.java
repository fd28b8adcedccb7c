package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.host.base.wire.Entries;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.OfflineModel;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.backup.SavedState;
import org.consort.launcher.migration.Migration;
import org.consort.spi.ByteWriter;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Appends entries to the snapshot of a frozen log of format 1, up to the first one to which today's database gives
 * another result than commit fd3a8460.
 */
class DatabaseMigrationTest {

    private static final Path LOG = Path.of("src/test/resources/formats/fd3a8460/log-frozen");
    private static final int TABLES = 1024;

    private final List<UndeliveredTail.Entry> tail = new ArrayList<>();
    private SavedState frozen;
    private View view;
    private long seq;
    private long ticks;

    @BeforeEach
    void restart_on_the_snapshot() throws IOException {
        frozen = OfflineLog.read(new ReadOnlyDisk(LOG, bytes -> {}));
        view = frozen.head().view();
        restart("a");
        create("t");
    }

    @Test
    void table_that_was_refused_at_the_limit_is_not_created() throws IOException {
        create("map.empty");
        long tables = database().tables().keySet().stream()
                .filter(name -> !name.startsWith("objects."))
                .count();
        while (tables < TABLES) {
            create("t" + tables++);
        }
        assertConverts();

        create("refused");

        assertRefused("would drop table 'map.empty'");
    }

    @Test
    void transaction_is_not_lost_because_dropped_tables_shorten_the_history() throws IOException {
        append(request(19)
                .putLong(Long.MAX_VALUE)
                .putLong(4096)
                .putRaw(putOne("t", 1).buffer()));
        long since = revision();
        transaction(List.of(ifUnchanged(since), put(2, 0)));
        since = revision();
        for (int i = 0; i < 4; i++) {
            create("dropped");
            append(request(7, "dropped"));
        }
        assertConverts();

        transaction(List.of(ifUnchanged(since), put(3, 0)));

        assertRefused("no longer be in the history");
    }

    @Test
    void transaction_is_not_lost_because_it_checks_too_many_ranges() throws IOException {
        create("other");
        for (int key = 0; key < 600; key++) {
            append(putOne("t", key));
        }
        long since = revision();
        for (int key = 0; key < 600; key++) {
            append(putOne("other", key));
        }
        assertConverts();
        List<ByteWriter> steps = new ArrayList<>(Collections.nCopies(Transaction.MAX_STEPS - 1, ifUnchanged(since)));
        steps.add(put(600, 0));

        transaction(steps);

        assertRefused("too many writes");
    }

    @Test
    void counter_does_not_expire_early_because_it_was_updated_before_an_outage_was_reported() throws IOException {
        transaction(List.of(put(1, 1_000), put(2, 500)));
        transaction(List.of(add(1)));
        report(revision(), 700);
        tick(4);
        assertConverts();

        tick(3);

        assertRefused("expire early");
    }

    @Test
    void counter_does_not_expire_early_if_a_member_leaves_without_reporting_the_outage() throws IOException {
        transaction(List.of(put(1, 1_000)));
        restart("a", "b");
        report(revision(), 5_000);
        transaction(List.of(add(1)));
        enter(view.members().subList(0, 1));
        assertConverts();

        tick(1);

        assertRefused("expire early");
    }

    @Test
    void ordinary_conflicts_and_expiries_are_converted() throws IOException {
        long since = revision();
        transaction(List.of(put(1, 1_000)));
        transaction(List.of(ifUnchanged(since), put(2, 0)));
        transaction(List.of(add(1)));
        tick(1);
        report(revision(), 700);
        transaction(List.of(add(1)));
        tick(10);

        assertEquals(0, database().tables().get("t").rows());
        assertConverts();
    }

    @Test
    void row_that_gets_a_new_time_to_live_before_an_outage_is_reported_is_converted() throws IOException {
        transaction(List.of(put(1, 1_000)));
        transaction(List.of(put(1, 1_000)));
        report(revision(), 700);
        tick(12);

        assertEquals(0, database().tables().get("t").rows());
        assertConverts();
    }

    @Test
    void transaction_that_comes_too_late_without_a_dropped_table_is_converted() throws IOException {
        long since = revision();
        append(putOne("t", 1));
        append(request(12).putLong(revision()));
        transaction(List.of(ifUnchanged(since), put(2, 0)));

        assertTrue(database().oldestRevision() > since);
        assertConverts();
    }

    private void assertConverts() throws IOException {
        new Migration(List.of(state())).convert(Set.of(), new ByteArrayOutputStream());
    }

    private void assertRefused(String why) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String refusal = assertThrows(IOException.class, () -> new Migration(List.of(state())).convert(Set.of(), out))
                .getMessage();
        assertTrue(refusal.contains(why) && refusal.contains("take a backup"), refusal);
        assertEquals(0, out.size());
    }

    private SavedState state() {
        return new SavedState(
                frozen.group(), frozen.label(), frozen.snapshot(), frozen.head(), tail, List.of(), Long.MAX_VALUE);
    }

    private Database database() throws IOException {
        return OfflineModel.load(state(), Database.class);
    }

    /** Returns the revision of the last entry. */
    private long revision() throws IOException {
        return ExtendedDatabase.of(database()).tokenBase() + state().lastIndex();
    }

    private void restart(String... names) {
        int first = view.nextOrdinal();
        enter(Stream.iterate(0, i -> i < names.length, i -> i + 1)
                .map(i -> new Member(first + i, new MemberId(names[i], first + i), Map.of(), Map.of()))
                .toList());
        seq = 0;
    }

    private void enter(List<Member> members) {
        view = new View(
                view.timeline(),
                view.number() + 1,
                state().lastIndex() + 1,
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal() + members.size(),
                members);
        tail.add(new UndeliveredTail.Entered(view));
    }

    private void append(ByteWriter request) {
        ByteBuffer entry = new ByteWriter()
                .putInt(request.length())
                .putByte(Entries.MESSAGE)
                .putInt(Entries.hash("database"))
                .putLong(++seq)
                .putRaw(request.buffer())
                .buffer();
        tail.add(new UndeliveredTail.Ordered(
                new Block(view.oldest().ordinal(), Delivery.ATOMIC, 1, Slab.copyOf(entry), 0, entry.remaining())));
    }

    private void create(String table) {
        append(request(5, table).putLong(TableInfo.DEFAULT_QUOTA_BYTES));
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            append(request(11).putLong(++ticks).putLong(0));
        }
    }

    private void report(long outageEnd, long millis) {
        append(request(18).putLong(outageEnd).putLong(millis).putLong(0));
    }

    private void transaction(List<ByteWriter> steps) {
        ByteWriter out = request(4).putLong(0).putFlag(false).putInt(steps.size());
        steps.forEach(step -> out.putRaw(step.toBytes()));
        append(out);
    }

    private static ByteWriter putOne(String table, int key) {
        return row(1, table, key).putLong(0);
    }

    private static ByteWriter put(int key, long lifeMillis) {
        return row(4, "t", key).putLong(lifeMillis).putLong(0).putBytes(new byte[Long.BYTES]);
    }

    private static ByteWriter add(int key) {
        return row(7, "t", key).putLong(1).putLong(0);
    }

    private static ByteWriter ifUnchanged(long since) {
        return request(3, "t").putShort(0).putShort(0).putLong(since);
    }

    private static ByteWriter row(int kind, String table, int key) {
        return request(kind, table).putShort(Integer.BYTES).putInt(key);
    }

    private static ByteWriter request(int kind, String table) {
        ByteWriter out = request(kind).putByte(table.length());
        table.chars().forEach(out::putByte);
        return out;
    }

    private static ByteWriter request(int kind) {
        return new ByteWriter().putByte(kind);
    }
}
