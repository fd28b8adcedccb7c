package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnEachKindOfThread
class LeaderElectionTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private LeaderElection election(String member) {
        return LeaderElection.of(consort.group(member), "e");
    }

    /** Registers the member as a candidate, and waits until it has the given position in the queue of candidates. */
    private Registration run(String member, int position) {
        Registration candidate = election(member).run(grant -> {
            events.add(member + " leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(member + " stops");
            }
        });
        Caller.awaitLocks(consort.group(member), position);
        return candidate;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertEquals(event, Caller.next(events));
        }
    }

    @Test
    void next_remaining_candidate_leads_only_after_the_previous_leader_has_stopped() throws InterruptedException {
        Registration a = run("a", 1);
        Registration b = run("b", 2);
        run("c", 3);
        expect("a leads");
        b.close();
        a.close();
        expect("a stops", "c leads");
    }

    @Test
    void partitioned_leader_stops_before_its_successor_starts_and_is_a_candidate_again_later()
            throws InterruptedException {
        run("a", 1);
        Registration b = run("b", 2);
        expect("a leads");
        consort.cut("a");
        expect("a stops", "b leads");
        consort.heal();
        b.close();
        expect("b stops", "a leads");
    }

    @Test
    void observers_are_notified_of_the_leader_and_of_its_absence_after_a_crash() throws InterruptedException {
        BlockingQueue<Optional<MemberId>> leaders = new LinkedBlockingQueue<>();
        election("c").listen(leaders::add);
        assertEquals(Optional.empty(), Caller.next(leaders));
        Registration a = run("a", 1);
        assertEquals(Optional.of(consort.group("a").self()), Caller.next(leaders));
        expect("a leads");

        consort.kill("a");

        assertEquals(Optional.empty(), Caller.next(leaders));
        expect("a stops");
        a.close();
        Registration b = run("b", 1);
        assertEquals(Optional.of(consort.group("b").self()), Caller.next(leaders));
        b.close();
        assertEquals(Optional.empty(), election("b").leader());
    }

    @Test
    void leader_stays_in_office_if_its_task_returns_and_steps_down_if_its_task_throws() throws InterruptedException {
        CountDownLatch fail = new CountDownLatch(1);
        Registration a = election("a").run(grant -> {
            events.add("a leads");
            fail.await();
            throw new IOException("planted");
        });
        expect("a leads");
        BlockingQueue<Grant> grants = new LinkedBlockingQueue<>();
        Registration b = election("b").run(grants::add);
        Caller.awaitLocks(consort.group("b"), 2);

        fail.countDown();

        Grant grant = Caller.next(grants);
        Caller.awaitLocks(consort.group("b"), 2);
        assertTrue(grant.isValid());
        b.close();
        assertFalse(grant.isValid());
        expect("a leads");
        a.close();
    }

    @Nested
    class WithALongGrant {

        @RegisterExtension
        final ConsortExtension patient =
                ConsortExtension.withMembers(2).settings(settings -> settings.with("suspicion.timeout.ms", "600000"));

        @Test
        void leader_is_notified_of_lost_leadership_immediately_when_its_node_leaves() throws InterruptedException {
            LeaderElection.of(patient.group("a"), "e").run(grant -> {
                grant.onLost(why -> events.add("lost"));
                events.add("leads");
            });
            expect("leads");
            patient.stop("a");
            // Without an immediate notification, a timer would only detect the loss after 30 s.
            assertEquals("lost", events.poll(15, TimeUnit.SECONDS));
        }
    }

    @Test
    void leader_task_can_withdraw_its_own_candidacy() throws InterruptedException {
        CompletableFuture<Registration> own = new CompletableFuture<>();
        own.complete(election("a").run(grant -> {
            own.join().close();
            events.add("a has withdrawn");
        }));
        expect("a has withdrawn");
        Caller.awaitLocks(consort.group("b"), 0);
    }
}
