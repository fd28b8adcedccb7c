package org.consort.database.machine;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/** Sells seats: each seat once, to buyers who have the money, through any member. */
record SeatSale(Database database) {

    static final String SEATS = "seats";
    static final String MONEY = "money";

    /** Creates the tables. Fails with TABLE_EXISTS if one exists already; that one stays as it is. */
    CompletableFuture<Void> createTables() {
        return CompletableFuture.allOf(database.create(SEATS), database.create(MONEY));
    }

    /** One log entry: all of it happens, or nothing. */
    CompletableFuture<CommitResult> sell(String seat, String buyer, long price) {
        return database.submit(Transaction.builder()
                .ifAbsent(SEATS, Key.of(seat))
                .add(MONEY, Key.of(buyer), -price, 0)
                .add(MONEY, Key.of("house"), price)
                .put(SEATS, Key.of(seat), bytes(buyer))
                .build());
    }

    /** Reads before it decides what to write; starts again if somebody else was faster. */
    CompletableFuture<Optional<Key>> sellAny(String row, String buyer) {
        return database.transact(session -> {
            for (int number = 1; number <= 20; number++) {
                Key seat = Key.of(row + number);
                if (session.get(SEATS, seat).isEmpty()) {
                    session.put(SEATS, seat, bytes(buyer));
                    return Optional.of(seat);
                }
            }
            return Optional.empty();
        });
    }

    /** Reserves a row of seats for a while. If this member pauses for too long, its grant is refused everywhere. */
    CompletableFuture<LockHandle> reserve(String row) {
        return database.lock(LockRequest.exclusive(SEATS, KeyRange.prefix(row)).lease(Duration.ofSeconds(30)));
    }

    CompletableFuture<CommitResult> sellReserved(LockHandle grant, String seat, String buyer) {
        return database.submit(Transaction.builder()
                .put(SEATS, Key.of(seat), bytes(buyer))
                .withLock(grant)
                .build());
    }

    /** Reports every seat that was sold before, as far as the history is kept, and every one from now on. */
    void tell(WatchListener listener) {
        database.watch(Watch.from(1, SEATS, KeyRange.all()), listener);
    }

    Optional<String> owner(String seat) {
        return database.get(SEATS, Key.of(seat)).map(Row::text);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
