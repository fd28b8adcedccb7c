package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.WatchListener;
import org.junit.jupiter.api.Test;

/** Compiles and runs the example of docs/guide/database.md. */
class DocumentedExampleTest {

    @Test
    void the_example_does_what_it_says() {
        Cluster cluster = new Cluster(3);
        cluster.settled(new SeatSale(cluster.at(0)).createTables());
        cluster.settled(cluster.at(0)
                .submit(Transaction.builder().add("money", Key.of("ann"), 15).build()));
        SeatSale here = new SeatSale(cluster.at(1));
        SeatSale there = new SeatSale(cluster.at(2));
        List<Key> sold = new ArrayList<>();
        there.tell(new Sold(sold));

        cluster.settled(here.sell("A1", "ann", 10));
        assertEquals(
                Optional.of(DatabaseError.CONFLICT),
                cluster.settled(Outcome.of(there.sell("A1", "bob", 0))).rejection());
        assertEquals(
                Optional.of(DatabaseError.CONFLICT),
                cluster.settled(Outcome.of(there.sell("A2", "ann", 10))).rejection());
        assertEquals(Optional.of(Key.of("A2")), cluster.settled(there.sellAny("A", "bob")));
        LockHandle grant = cluster.settled(here.reserve("B"));
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(there.sell("B1", "bob", 0))).rejection());
        cluster.settled(here.sellReserved(grant, "B1", "ann"));
        cluster.tick(303);
        assertEquals(
                Optional.of(DatabaseError.STALE_TOKEN),
                cluster.settled(Outcome.of(here.sellReserved(grant, "B2", "ann")))
                        .rejection());

        assertEquals(List.of(Key.of("A1"), Key.of("A2"), Key.of("B1")), sold);
        assertEquals(Optional.of("ann"), there.owner("B1"));
    }

    private record Sold(List<Key> seats) implements WatchListener {
        @Override
        public void changed(long revision, List<RowEvent> events) {
            events.forEach(event -> seats.add(event.key()));
        }

        @Override
        public void compacted(long after, long to) {}
    }
}
