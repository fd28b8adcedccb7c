package org.consort.demo.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;

/** Three buyers compete for the same seats. Each seat is sold once, and paid for once. */
public final class SeatSale {

    private static final List<String> BUYERS = List.of("ann", "bob", "eve");
    private static final int SEATS = 300;
    private static final long PRICE = 10;

    public static void main(String[] arguments) throws IOException {
        Example.run(arguments, SeatSale::buy);
    }

    private static String buy(Group group, int member) throws InterruptedException {
        Database database = group.get(Database.class);
        await(database.create("seats"), DatabaseError.TABLE_EXISTS);
        await(database.create("paid"), DatabaseError.TABLE_EXISTS);
        String buyer = BUYERS.get(member);
        for (int seat = 1; seat <= SEATS; seat++) {
            // A local read is fast, but may be stale. The transaction checks again.
            if (database.get("seats", Key.of(seat)).isEmpty()) {
                Thread.sleep(40); // The buyer makes up their mind.
                Transaction sale = Transaction.builder()
                        .ifAbsent("seats", Key.of(seat))
                        .put("seats", Key.of(seat), buyer.getBytes(UTF_8))
                        .add("paid", Key.of(buyer), PRICE)
                        .build();
                await(database.submit(sale), DatabaseError.CONFLICT);
            }
            if (seat % 50 == 0) {
                System.out.println("sees " + seat + " seats sold");
            }
        }
        return String.join(
                ", ", BUYERS.stream().map(name -> bill(database, name)).toList());
    }

    /** Reads both tables at the same revision. */
    private static String bill(Database database, String buyer) {
        try (var snapshot = database.linearizableSnapshot().join()) {
            long seats = snapshot.scan("seats", KeyRange.all(), SEATS).stream()
                    .filter(row -> row.text().equals(buyer))
                    .count();
            long paid = snapshot.get("paid", Key.of(buyer)).map(Row::number).orElse(0L);
            return buyer + " paid " + paid + " for " + seats + " seats";
        }
    }

    /** Waits for a request. The expected error means that another member was faster. */
    private static void await(CompletableFuture<?> request, DatabaseError expected) {
        Outcome<?> outcome = Outcome.of(request).join();
        if (outcome.rejection().filter(expected::equals).isEmpty()) {
            outcome.orThrow();
        }
    }
}
