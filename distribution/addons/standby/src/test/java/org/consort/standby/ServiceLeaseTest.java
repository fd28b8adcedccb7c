package org.consort.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.consort.commands.CommandException;
import org.consort.commands.Endpoint;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.internal.Daemons;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.standby.ServiceLease.State;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the leases of candidates with a virtual clock and a real database. At the start of each test, candidate
 * {@code a} has just started its daemon.
 */
class ServiceLeaseTest {

    private static final String TABLE = "objects.standby";
    private static final Key ROW = Key.of("holder/web");

    private String policy = "majority";
    private String bootstrap = "auto";

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(2)
            .settings(settings -> settings.with("policy", policy).with("bootstrap", bootstrap));

    private interface Fault {
        void strike() throws IOException;
    }

    private long nowMillis = 1;
    private int repliesUntilFault;
    private Fault fault = () -> {};
    private Endpoint node;
    private ServiceLease a;
    private ServiceLease b;

    @BeforeEach
    void let_candidate_a_acquire_the_lease() throws IOException {
        node = Fixture.endpoint(consort.group("a"));
        a = candidate("a", "6s");
        b = candidate("b", "6s");
        millisUntilStart(a);
    }

    private ServiceLease candidate(String name, String lease) throws IOException {
        Endpoint link = (request, out) -> {
            int status = node.exchange(request, out);
            if (--repliesUntilFault == 0) {
                fault.strike();
            }
            return status;
        };
        StandbySettings settings = StandbySettings.of(Fixture.line("web", "--lease", lease, "true"));
        return new ServiceLease(new StandbyTable(link, Optional.empty()), settings, name, () -> nowMillis);
    }

    private void beforeReply(int number, Fault next) {
        repliesUntilFault = number;
        fault = next;
    }

    private void loseReply(int number) {
        beforeReply(number, () -> {
            throw new IOException("lost");
        });
    }

    private void acquire(ServiceLease lease) throws IOException {
        while (!lease.tryAcquire()) {
            nowMillis += 500;
            assertTrue(nowMillis < 100_000, "never acquired");
        }
    }

    private long millisUntilStart(ServiceLease lease) throws IOException {
        long startMillis = nowMillis;
        for (acquire(lease); lease.mustWait(); lease.renew()) {
            nowMillis += 500;
        }
        lease.report(State.ACTIVE, "");
        lease.activate();
        assertTrue(lease.isHeld());
        return nowMillis - startMillis;
    }

    private static void release(ServiceLease lease) throws IOException {
        lease.end(true);
        lease.report(State.READY, "");
        lease.observe();
    }

    private Database database() {
        return consort.group("a").get(Database.class);
    }

    private void bootstrapAgain() {
        bootstrapAlone();
        consort.start("b");
        consort.awaitView("a", "b");
    }

    private void bootstrapAlone() {
        consort.kill("b");
        consort.kill("a");
        // Otherwise a would wait for b, which may have the state as far as a knows.
        bootstrap = "always";
        node = Fixture.endpoint(consort.start("a"));
        bootstrap = "auto";
        consort.awaitView("a");
    }

    @Test
    void a_holder_that_renews_keeps_the_lease_even_if_replies_are_lost() throws IOException {
        for (int i = 0; i < 5; i++) {
            nowMillis += 3000;
            loseReply(1);
            assertThrows(IOException.class, a::renew);
            assertEquals(nowMillis + 1000, a.deadlineMillis());
            a.renew();
            assertFalse(b.tryAcquire());
        }
        assertTrue(a.isHeld());
    }

    @Test
    void holders_deadline_is_two_seconds_before_a_takeover_even_if_its_renewal_reply_is_slow() throws IOException {
        beforeReply(1, () -> {
            b.observe();
            nowMillis += 3000;
        });
        a.renew();

        acquire(b);

        assertEquals(2000, nowMillis - a.deadlineMillis());
        assertTrue(b.token() > a.token());
    }

    @Test
    void first_deadline_counts_from_sending_the_claim_not_from_its_reply() throws IOException {
        release(a);
        beforeReply(2, () -> nowMillis += 4000);

        assertTrue(b.tryAcquire());
        assertFalse(b.isHeld());
    }

    @Test
    void a_reply_after_the_deadline_does_not_revive_the_lease() throws IOException {
        nowMillis += 3000;
        beforeReply(1, () -> nowMillis += 1000);
        a.renew();

        assertFalse(a.isHeld());
    }

    @Test
    void only_one_of_two_concurrent_claims_wins() throws IOException {
        release(a);
        beforeReply(1, () -> assertTrue(b.tryAcquire()));

        assertFalse(a.tryAcquire());
        a.observe();
        assertEquals("b", a.holder());
    }

    @Test
    void takeover_waits_for_the_lease_duration_of_the_holder_not_of_the_successor() throws IOException {
        release(a);

        assertEquals(0, millisUntilStart(candidate("c", "12s")));
        assertEquals(12_000, millisUntilStart(b));
    }

    @Test
    void lease_is_not_released_and_must_expire_if_the_daemons_stop_is_unconfirmed() throws IOException {
        a.end(false);
        a.observe();

        assertEquals(6000, millisUntilStart(b));
    }

    @Test
    void lease_is_released_if_the_reply_to_its_claim_was_lost_so_that_others_need_not_wait() throws IOException {
        release(a);
        loseReply(2);
        assertThrows(IOException.class, b::tryAcquire);
        b.observe();

        assertEquals(0, millisUntilStart(a));
    }

    @Test
    void successors_are_told_to_fence_a_silent_holder_until_one_of_them_has_activated_the_lease() throws IOException {
        ServiceLease c = candidate("c", "6s");
        acquire(b);
        release(b);
        acquire(c);
        assertEquals(Optional.of("a"), c.unfenced());

        c.activate();
        release(c);
        acquire(b);
        assertEquals(Optional.empty(), b.unfenced());
    }

    @Test
    void candidate_does_not_take_over_the_lease_immediately_after_an_outage_of_the_group() throws IOException {
        b.observe();
        nowMillis += 30_000;

        assertFalse(b.tryAcquire());
    }

    @Test
    void after_the_group_loses_its_state_a_new_holder_waits_the_maximum_lease_time() throws IOException {
        bootstrapAgain();
        acquire(b);
        release(b);
        a.renew();

        assertFalse(a.isHeld());
        assertEquals(15_000, millisUntilStart(b));
        assertTrue(b.token() > a.token());
    }

    @Test
    void holder_with_a_longer_lease_stops_before_the_takeover_even_if_its_lease_row_is_deleted() throws IOException {
        release(a);
        ServiceLease c = candidate("c", "15s");
        millisUntilStart(c);
        database().delete(TABLE, ROW).join();

        millisUntilStart(b);

        assertTrue(nowMillis >= c.deadlineMillis() + 2000, "two holders");
    }

    @Test
    void lease_cannot_be_acquired_at_a_node_that_is_alone_in_a_newly_bootstrapped_group() {
        bootstrapAlone();

        assertThrows(IOException.class, b::tryAcquire);
        assertFalse(b.isHeld());
    }

    @Test
    void new_holder_waits_the_maximum_lease_time_even_if_a_restored_backup_shows_the_lease_as_free()
            throws IOException {
        release(a);
        String backup = database().read(TABLE, ROW).join().orElseThrow().text();
        assertEquals(0, millisUntilStart(a));
        bootstrapAgain();
        database().create(TABLE).join();
        database().put(TABLE, ROW, backup.getBytes(StandardCharsets.UTF_8)).join();

        assertEquals(15_000, millisUntilStart(b));
    }

    @Test
    void acquiring_a_lease_is_rejected_in_a_group_with_the_last_survivor_policy() {
        policy = "last-survivor";
        bootstrapAgain();

        assertThrows(CommandException.class, b::tryAcquire);
    }

    @Test
    void move_command_reserves_the_lease_for_the_target_node_for_only_one_lease_duration() throws IOException {
        candidate("c", "15s").observe();
        FutureTask<String> move = new FutureTask<>(() -> Fixture.run(node, "standby move web --to c"));
        Daemons.start(move, "move");
        Await.until("the holder learns of the move", () -> {
            a.renew();
            return a.moveTarget().equals(Optional.of("c"));
        });
        assertTrue(move.cancel(true), "the command waits for its target");
        release(a);

        assertEquals(6000, millisUntilStart(b));
        assertEquals(Optional.empty(), b.moveTarget());
    }

    @Test
    void move_command_fails_and_the_holder_keeps_the_lease_if_no_candidate_is_ready() throws IOException {
        b.report(State.FAILED, "broken");
        b.observe();

        assertThrows(CommandException.class, () -> Fixture.run(node, "standby move web"));
        a.renew();
        assertEquals(Optional.empty(), a.moveTarget());
        assertEquals(
                "SERVICE STATE HOLDER ADDRESS TOKEN READY FAILED web active a - " + a.token() + " - b=broken",
                Fixture.run(node, "standby list"));
    }
}
