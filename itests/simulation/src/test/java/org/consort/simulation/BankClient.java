package org.consort.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.testkit.check.StrictSerializability.Access;
import org.consort.testkit.check.StrictSerializability.Operation;
import org.consort.testkit.sim.SeededRandom;

/**
 * A simulated database client that transfers money, updates registers, locks vaults, and uses locks even after their
 * lease has expired. It records all outcomes for the checkers.
 */
final class BankClient {

    static final String TABLE = "bank";

    private static final int ACCOUNTS = 5;
    private static final long EACH = 100;
    private static final int REGISTERS = 3;

    /**
     * The number of vaults. It is high enough that a vault whose lock has expired is sometimes not locked by any other
     * client.
     */
    private static final int VAULTS = 10;

    private final BankWorkload bank;
    private final SeededRandom random;
    private final String name;
    private final List<LockHandle> held = new ArrayList<>();
    private final Map<LockHandle, String> vaults = new HashMap<>();
    private int number;

    /**
     * Maps a log index to the revision base that applies from that index on. Earlier bases are kept, because a reply
     * may arrive after a forced change has raised the base.
     */
    private final NavigableMap<Long, Long> tokenBases = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    BankClient(BankWorkload bank, SeededRandom random, String name) {
        this.bank = bank;
        this.random = random;
        this.name = name;
    }

    static String text(Row row) {
        return row.key().toString().startsWith("account") ? String.valueOf(row.number()) : row.text();
    }

    private long revision(Outcome.Done<?> done) {
        long index = done.receipt().index();
        return tokenBases.floorEntry(index).getValue() + index;
    }

    /** Records that this member's replica uses this revision base from this log index on. */
    void followBase(long index, long tokenBase) {
        tokenBases.tailMap(index, true).clear();
        tokenBases.put(index, tokenBase);
    }

    void act(Database database) {
        if (database.tables().isEmpty()) {
            open(database);
            return;
        }
        switch (random.below(9)) {
            case 0 -> transfer(database);
            case 1 -> transferInteractively(database);
            case 2 -> count(database);
            case 3 -> write(database);
            case 4 -> exchange(database);
            case 5 -> read(database);
            case 6 -> underLocks(database);
            case 7 -> lock(database);
            default -> useLock(database);
        }
    }

    private void open(Database database) {
        Outcome.of(database.create(TABLE)).thenAccept(reply -> {
            Transaction.Builder all = Transaction.builder();
            Map<String, String> writes = new HashMap<>();
            for (int i = 0; i < ACCOUNTS; i++) {
                all.ifAbsent(TABLE, account(i)).add(TABLE, account(i), EACH);
                writes.put(account(i).toString(), String.valueOf(EACH));
            }
            long called = bank.now();
            Outcome.of(database.submit(all.build()))
                    .thenAccept(done -> recordOutcome(new Request("opens", called, List.of(), writes), done));
        });
    }

    private void transfer(Database database) {
        Key from = account(random.below(ACCOUNTS));
        Key to = account(random.below(ACCOUNTS));
        if (from.equals(to)) {
            return;
        }
        long amount = random.between(1, 40);
        long called = bank.now();
        Outcome.of(database.submit(Transaction.builder()
                        .get(TABLE, from)
                        .get(TABLE, to)
                        .add(TABLE, from, -amount, 0)
                        .add(TABLE, to, amount)
                        .build()))
                .thenAccept(reply -> {
                    if (reply instanceof Outcome.Done<CommitResult> done) {
                        List<Optional<Row>> rows = done.value().rows();
                        note(new Operation(
                                name + " transfers",
                                called,
                                bank.now(),
                                revision(done),
                                true,
                                List.of(access(from, rows.get(0)), access(to, rows.get(1))),
                                written(rows.get(2).orElseThrow(), rows.get(3).orElseThrow())));
                    }
                });
    }

    /** Transfers money with an interactive transaction, which reads both accounts before it writes. */
    private void transferInteractively(Database database) {
        Key from = account(random.below(ACCOUNTS));
        Key to = account(random.below(ACCOUNTS));
        if (from.equals(to)) {
            return;
        }
        long called = bank.now();
        Map<String, String> writes = new HashMap<>();
        List<Access> reads = new ArrayList<>();
        Outcome.of(database.transact(session -> {
                    reads.clear();
                    Optional<Row> a = session.get(TABLE, from);
                    Optional<Row> b = session.get(TABLE, to);
                    reads.add(access(from, a));
                    reads.add(access(to, b));
                    if (a.isEmpty() || b.isEmpty() || a.get().number() == 0) {
                        throw new IllegalStateException("no money");
                    }
                    put(session, from, a.get().number() - 1, writes);
                    put(session, to, b.get().number() + 1, writes);
                    return "";
                }))
                .thenAccept(reply -> recordOutcome(new Request("thinks", called, reads, writes), reply));
    }

    private static void put(
            org.consort.database.TransactionContext session, Key key, long sum, Map<String, String> writes) {
        session.put(TABLE, key, java.nio.ByteBuffer.allocate(8).putLong(0, sum).array());
        writes.put(key.toString(), String.valueOf(sum));
    }

    private void underLocks(Database database) {
        Key key = register();
        String value = name + "/" + number++;
        long called = bank.now();
        List<Access> reads = new ArrayList<>();
        Outcome.of(database.transact(LockRequest.exclusive(TABLE, key).lease(Duration.ofMillis(500)), session -> {
                    reads.add(access(key, session.get(TABLE, key)));
                    session.put(TABLE, key, value.getBytes(StandardCharsets.UTF_8));
                    return "";
                }))
                .thenAccept(reply -> recordOutcome(
                        new Request("locks and writes", called, reads, Map.of(key.toString(), value)), reply));
    }

    private void count(Database database) {
        long called = bank.now();
        Outcome.of(database.linearizableSnapshot()).thenAccept(reply -> {
            if (reply instanceof Outcome.Done<DatabaseSnapshot> done) {
                try (DatabaseSnapshot reading = done.value()) {
                    List<Row> rows = reading.scan(TABLE, KeyRange.prefix("account"), 100);
                    long sum = rows.stream().mapToLong(Row::number).sum();
                    if (!rows.isEmpty() && sum != ACCOUNTS * EACH) {
                        bank.wrong.add("Bank: " + sum + " in all accounts at revision " + reading.revision());
                    }
                    List<Access> reads = new ArrayList<>();
                    for (int i = 0; i < ACCOUNTS; i++) {
                        Key key = account(i);
                        reads.add(access(key, reading.get(TABLE, key)));
                    }
                    long at = done.receipt().index() == BankWorkload.HAS ? reading.revision() : revision(done);
                    note(new Operation(name + " counts", called, bank.now(), at, false, reads, Map.of()));
                }
            }
        });
    }

    private void write(Database database) {
        Key key = register();
        String value = name + "/" + number++;
        long called = bank.now();
        Outcome.of(database.put(TABLE, key, value.getBytes(StandardCharsets.UTF_8)))
                .thenAccept(reply ->
                        recordOutcome(new Request("writes", called, List.of(), Map.of(key.toString(), value)), reply));
    }

    private void exchange(Database database) {
        Key key = register();
        String value = name + "/" + number++;
        Optional<Row> before = database.get(TABLE, key);
        long called = bank.now();
        Outcome.of(database.putIfRevision(
                        TABLE, key, before.map(Row::revision).orElse(0L), value.getBytes(StandardCharsets.UTF_8)))
                .thenAccept(reply -> recordOutcome(
                        new Request("exchanges", called, List.of(access(key, before)), Map.of(key.toString(), value)),
                        reply));
    }

    private void read(Database database) {
        Key key = register();
        long called = bank.now();
        long has = database.revision();
        Outcome.of(database.read(TABLE, key)).thenAccept(reply -> {
            if (reply instanceof Outcome.Done<Optional<Row>> done) {
                long at = done.receipt().index() == BankWorkload.HAS
                        ? Math.max(has, done.value().map(Row::revision).orElse(0L))
                        : revision(done);
                note(new Operation(
                        name + " reads", called, bank.now(), at, false, List.of(access(key, done.value())), Map.of()));
            }
        });
    }

    /** Requests an exclusive lock with a short lease on a randomly chosen vault key. */
    private void lock(Database database) {
        Key vault = Key.of("vault" + random.below(VAULTS));
        LockRequest request = LockRequest.exclusive(TABLE, vault)
                .lease(Duration.ofMillis(random.between(1, 80)))
                .timeout(Duration.ofMillis(random.between(0, 400)));
        Outcome.of(database.lock(request)).thenAccept(reply -> {
            if (reply instanceof Outcome.Done<LockHandle> done) {
                bank.locks.granted(vault.toString(), done.value().token().index());
                held.add(done.value());
                vaults.put(done.value(), vault.toString());
            }
        });
    }

    /**
     * Writes under a lock that this client was granted earlier and that may have expired long ago. Sometimes releases
     * the lock instead.
     */
    private void useLock(Database database) {
        if (held.isEmpty()) {
            return;
        }
        LockHandle grant = random.pick(held);
        String vault = vaults.get(grant);
        if (random.chance(0.2)) {
            held.remove(grant);
            database.unlock(grant);
            return;
        }
        String value = name + "/" + number++;
        Transaction write = Transaction.builder()
                .put(TABLE, Key.of(vault), value.getBytes(StandardCharsets.UTF_8))
                .withLock(grant)
                .build();
        long called = bank.now();
        Outcome.of(database.submit(write)).thenAccept(reply -> {
            if (reply instanceof Outcome.Done<CommitResult> done) {
                bank.locks.wrote(vault, grant.token().index(), revision(done));
            }
            recordOutcome(new Request("uses its lock", called, List.of(), Map.of(vault, value)), reply);
        });
    }

    /** A pending request. */
    private record Request(String what, long called, List<Access> reads, Map<String, String> writes) {}

    private void recordOutcome(Request asked, Outcome<?> reply) {
        if (reply instanceof Outcome.Done<?> done) {
            note(new Operation(
                    name + " " + asked.what(),
                    asked.called(),
                    bank.now(),
                    revision(done),
                    true,
                    List.copyOf(asked.reads()),
                    Map.copyOf(asked.writes())));
        }
    }

    private void note(Operation operation) {
        bank.serial.add(operation);
        if (!operation.writes().isEmpty()) {
            bank.watches.wrote(
                    operation.index(),
                    new TreeMap<>(operation.writes())
                            .entrySet().stream().map(Object::toString).toList().toString());
        }
    }

    private Key register() {
        return Key.of("register" + random.below(REGISTERS));
    }

    private static Map<String, String> written(Row... rows) {
        Map<String, String> all = new HashMap<>();
        for (Row row : rows) {
            all.put(row.key().toString(), text(row));
        }
        return all;
    }

    private static Key account(int number) {
        return Key.of("account" + number);
    }

    private static Access access(Key key, Optional<Row> row) {
        return new Access(
                key.toString(),
                row.map(Row::revision).orElse(0L),
                row.map(BankClient::text).orElse(""));
    }
}
