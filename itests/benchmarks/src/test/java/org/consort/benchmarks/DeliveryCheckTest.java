package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveryCheckTest {

    @Test
    void equal_message_counts_and_hashes_are_reported_as_the_same_order() {
        assertEquals("order=same bad=0 dups=0 lost=0 refused=0", verdict("total=9 hash=a", "total=9 hash=a"));
    }

    @Test
    void equal_message_counts_with_different_hashes_are_reported_as_different_orders() {
        assertEquals("order=DIFFERS bad=0 dups=0 lost=0 refused=0", verdict("total=9 hash=a", "total=9 hash=b"));
    }

    @Test
    void member_that_lacks_the_last_messages_is_reported_as_unfinished() {
        assertEquals(
                "order=unfinished bad=0 dups=0 lost=0 refused=0",
                verdict("total=7 hash=a marks=1,2,", "total=9 hash=b marks=1,2,3,"));
    }

    @Test
    void different_intermediate_hashes_reveal_different_orders_despite_unequal_message_counts() {
        assertEquals(
                "order=DIFFERS bad=0 dups=0 lost=0 refused=0",
                verdict("total=7 hash=a marks=1,4,", "total=9 hash=b marks=1,2,3,"));
    }

    @Test
    void messages_not_delivered_to_their_own_sender_count_as_lost() {
        assertEquals(
                "order=same bad=0 dups=0 lost=2 refused=0",
                verdict("total=9 hash=a sent=5 own=3", "total=9 hash=a sent=6 own=6"));
    }

    private static String verdict(String... tallies) {
        List<ResultLine> lines = List.of(tallies).stream()
                .map(tally -> ResultLine.parse("sent=0 own=0 bad=0 dups=0 refused=0 " + tally))
                .toList();
        return new DeliveryCheck(lines).line(true).toString();
    }
}
