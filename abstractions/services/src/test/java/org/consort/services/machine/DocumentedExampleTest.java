package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** The example of docs/guide/services.md is the one that is compiled and run here. */
class DocumentedExampleTest {

    @Test
    void the_example_does_what_it_says() throws Exception {
        Cluster cluster = new Cluster(3);
        Bookings.replicate(cluster.at(0));
        cluster.settle();
        Bookings.replicate(cluster.at(1));
        cluster.settle();
        Bookings caller = cluster.at(2).proxy(Bookings.class, "bookings");

        assertEquals(2, cluster.settled(caller.book("ann", 2)));
        assertEquals(3, cluster.settled(caller.book("ann", 1)));
        cluster.settled(caller.book("bob", 1));
        cluster.crash(0);
        cluster.settled(caller.book("eve", 1));
        assertEquals(4, cluster.settled(caller.book("ann", 1)));
        CompletableFuture<Integer> refused = caller.book("dan", 1);
        cluster.settle();
        assertInstanceOf(
                Bookings.FullException.class,
                assertThrows(CompletionException.class, refused::join).getCause());
    }
}
