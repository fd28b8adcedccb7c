package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LeaseInfo;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests leases that several rows are attached to. The cluster compares the members' states after each log entry. */
class LeasesTest {

    private static final String T = "t";
    private static final Key A = Key.of("a");
    private static final Key B = Key.of("b");
    private static final byte[] VALUE = {1};
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Cluster cluster = new Cluster(2);
    private final Database database = cluster.at(0);

    /** The watch events received so far, with one element per revision. */
    private final List<String> changes = new ArrayList<>();

    private long lease;

    @BeforeEach
    void attach_two_rows_to_a_lease() {
        cluster.settled(database.create(T));
        lease = cluster.settled(database.grantLease(T, SECOND));
        run(Transaction.builder().putWithLease(T, B, VALUE, lease).putWithLease(T, A, VALUE, lease));
        cluster.at(1).watch(Watch.of(T, KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                changes.add(events.stream().map(LeasesTest::describe).toList().toString());
            }

            @Override
            public void compacted(long after, long to) {
                changes.add("compacted");
            }
        });
    }

    @Test
    void all_rows_of_a_lease_expire_in_one_revision_and_not_early() {
        cluster.tick(11);
        assertEquals(List.of(), changes);

        cluster.tick(1);

        assertEquals(List.of("[a EXPIRED after 1, b EXPIRED after 1]"), changes);
        assertEquals(List.of(), cluster.settled(database.leases(T)));
        assertRejected(DatabaseError.NO_SUCH_LEASE, database.renewLease(T, lease));
    }

    @Test
    void timer_for_the_next_clock_tick_starts_before_the_previous_tick_is_ordered_in_the_log() {
        cluster.nodes.get(0).fireTimers();

        // Two timers are already running before this tick is ordered: one for the next tick, and one that retries this
        // tick.
        assertEquals(2, cluster.nodes.get(0).takeAlarms().size());
    }

    @Test
    void any_member_can_renew_a_lease_and_a_joiner_receives_the_lease_with_its_rows() {
        cluster.tick(8);
        assertEquals(SECOND, cluster.settled(cluster.at(1).renewLease(T, lease)));
        cluster.tick(4);
        cluster.join();
        cluster.settle();

        LeaseInfo expected = new LeaseInfo(lease, SECOND, Duration.ofMillis(600), List.of(A, B));
        assertEquals(Optional.of(expected), cluster.settled(cluster.at(2).lease(T, lease)));
        cluster.tick(8);
        assertEquals(0, cluster.at(2).tables().get(T).rows());
    }

    @Test
    void put_detaches_a_row_from_its_lease_but_an_update_step_does_not() {
        cluster.settled(database.put(T, A, VALUE));
        run(Transaction.builder().update(T, B, Optional.of(new byte[2]), OptionalLong.empty()));
        changes.clear();

        cluster.settled(database.revokeLease(T, lease));

        assertEquals(List.of("[b DELETED after 2]"), changes);
        assertRejected(DatabaseError.NO_SUCH_LEASE, database.revokeLease(T, lease));
    }

    @Test
    void update_step_can_move_a_row_to_another_lease() {
        long longer = cluster.settled(database.grantLease(T, -5, Duration.ofSeconds(9)));
        run(Transaction.builder().update(T, A, Optional.empty(), OptionalLong.of(longer)));

        cluster.tick(12);

        assertEquals(List.of("[a PUT after 1]", "[b EXPIRED after 1]"), changes);
        assertEquals(-5, database.get(T, A).orElseThrow().lease());
    }

    @Test
    void two_live_leases_never_have_the_same_id() {
        assertRejected(DatabaseError.LEASE_EXISTS, database.grantLease(T, lease, SECOND));
        long taken = cluster.settled(database.grantLease(T, cluster.index() + 2, SECOND));

        assertNotEquals(taken, cluster.settled(database.grantLease(T, SECOND)));
    }

    @Test
    void dropping_a_table_removes_its_leases() {
        cluster.settled(database.drop(T));
        cluster.settled(database.create(T));
        cluster.settled(database.put(T, A, VALUE));

        cluster.tick(12);

        assertEquals(List.of(), cluster.settled(database.leases(T)));
        assertEquals(1, database.tables().get(T).rows());
    }

    @Test
    void watch_progress_is_reported_only_after_all_earlier_events_were_delivered() {
        long revision = cluster.settled(database.put(T, A, VALUE));
        cluster.settled(database.grantLease(T, SECOND));

        assertEquals(revision, cluster.settled(cluster.at(1).watchProgress()));
        assertEquals(1, changes.size());
    }

    private void assertRejected(DatabaseError error, CompletableFuture<?> request) {
        assertEquals(Optional.of(error), cluster.settled(Outcome.of(request)).rejection());
    }

    private void run(Transaction.Builder steps) {
        cluster.settled(database.submit(steps.build()));
    }

    private static String describe(RowEvent event) {
        return event.key() + " " + event.kind() + " after "
                + event.previous().map(Row::version).orElse(0L);
    }
}
