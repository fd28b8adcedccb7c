package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.HandoverContract;
import org.consort.testkit.sim.SeededRandom;

class DatabaseContractTest extends HandoverContract {

    @Override
    protected ModelFactory factory() {
        return new DatabaseFactory();
    }

    @Override
    protected boolean register(Object api, Consumer<String> heard) {
        ((Database) api).watch(Watch.of("t1", KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                heard.accept(revision + " " + events);
            }

            @Override
            public void compacted(long after, long to) {}
        });
        return true;
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        Database database = (Database) api;
        return Optional.of(Outcome.of(database.lock(LockRequest.exclusive("t1", KeyRange.all()))));
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        String table = "t" + random.between(1, 2);
        Key key = Key.of("k" + random.below(12));
        byte[] value = ("v" + random.any()).getBytes(java.nio.charset.StandardCharsets.UTF_8);
        // The lock requests in these generated entries get lock numbers in this range.
        LockHandle grant = new LockHandle(random.between(2, 60), new Receipt(1, random.between(2, 60)));
        LockHold.Purpose purpose = LockHold.Purpose.of(random.below(4));
        return switch (random.below(30)) {
            case 0, 1, 2, 17, 18 -> RequestCodec.create(table, random.between(500, 5_000));
            case 3 -> RequestCodec.putIf(table, key, random.below(2) == 0 ? 0 : random.below(60), value);
            case 4 -> RequestCodec.delete(table, key);
            case 5 ->
                RequestCodec.transaction(
                        RequestCodec.TRANSACTION,
                        Transaction.builder()
                                .put(table, key, value, Duration.ofMillis(random.between(1, 500)))
                                .add(table, Key.of("n"), random.below(9), -5)
                                .delete(table, KeyRange.of("k1", "k3"))
                                .build(),
                        0);
            case 6 -> RequestCodec.lock(1, LockRequest.exclusive(table, key).lease(Duration.ofMillis(200)), purpose, 2);
            case 7 ->
                RequestCodec.lock(
                        2,
                        LockRequest.shared(table, KeyRange.from(key))
                                .and(LockRequest.exclusive(table, Key.of("z")))
                                .timeout(Duration.ofMillis(300)),
                        purpose,
                        2);
            case 8 -> RequestCodec.unlock(grant);
            case 9 -> RequestCodec.tick(random.between(1, 12), 0);
            case 10 -> random.chance(0.2) ? RequestCodec.drop(table) : RequestCodec.compact(random.below(40));
            case 11 -> ByteBuffer.wrap(value);
            case 12, 13 -> RequestCodec.grantLease(table, random.below(3), Duration.ofMillis(random.between(1, 500)));
            case 14 ->
                RequestCodec.lease(
                        random.chance(0.5) ? RequestCodec.RENEW_LEASE : RequestCodec.REVOKE_LEASE,
                        table,
                        random.below(3));
            case 15, 16 -> branch(table, key, value, random.below(3));
            case 19, 20 ->
                RequestCodec.transaction(
                        RequestCodec.TRANSACTION,
                        Transaction.builder()
                                .enqueue(table, key, value)
                                .claim(table, Key.of("k"))
                                .build(),
                        0);
            case 21 -> RequestCodec.outage(random.between(1, 60), random.below(900), 0);
            case 22 ->
                RequestCodec.lock(3, LockRequest.exclusive(table, key).lockDelay(Duration.ofMillis(200)), purpose, 2);
            case 23 ->
                random.chance(0.8) ? RequestCodec.forfeit(grant) : RequestCodec.waiveDelays(new MemberId("b", 1));
            case 24, 25, 26 -> marked(table, key, value, random.below(4));
            default -> RequestCodec.put(table, key, value);
        };
    }

    private static ByteBuffer marked(String table, Key key, byte[] value, int maxRows) {
        Transaction.Builder put =
                Transaction.builder().deleteEphemeral(table, Key.of("k0")).put(table, key, value);
        Transaction.Builder steps =
                maxRows == 0 ? put.makeEphemeral(table, key) : put.makeEvictable(table, key, maxRows);
        return RequestCodec.transaction(RequestCodec.TRANSACTION, steps.build(), 0);
    }

    private static ByteBuffer branch(String table, Key key, byte[] value, long lease) {
        Transaction.Builder then = Transaction.builder().putWithLease(table, key, value, lease);
        Transaction.Builder otherwise =
                Transaction.builder().update(table, key, Optional.empty(), OptionalLong.of(lease));
        List<Comparison> isNew = List.of(Comparison.of(table, key).version(Comparison.Operator.LESS, 2));
        return RequestCodec.transaction(
                RequestCodec.TRANSACTION,
                Transaction.builder()
                        .branch(isNew, then, otherwise)
                        .scan(table, KeyRange.all(), 3)
                        .build(),
                0);
    }
}
