package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedCounter;
import org.consort.objects.Grant;
import org.consort.objects.LeaderElection;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

class CandidatesTest {

    private static final String ALONE =
            "consort.node.name=n consort.transports.tcp.port=0 consort.group.seeds=127.0.0.1:1";
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final Applications applications = new Applications();

    @AfterEach
    void stop() {
        applications.close();
        EVENTS.clear();
    }

    static class Billing {
        private final String name;

        Billing(Group group) {
            name = group.self().name();
        }

        @Leader("billing")
        void lead(Grant grant) {
            EVENTS.add(name + " leads");
            awaitInterrupt();
            EVENTS.add(name + " ends");
        }

        @IfLeader("billing")
        void run(Runnable job) {
            job.run();
        }

        @EventListener
        void changed(LeadershipEvent event) {
            EVENTS.add(name + (event.isLeader() ? " granted" : " revoked"));
        }
    }

    /** Blocks until the thread is interrupted, and then swallows the interrupt, as careless application code does. */
    private static void awaitInterrupt() {
        assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
    }

    private static void await(String event) throws Exception {
        Await.until(event, () -> EVENTS.contains(event), () -> EVENTS);
    }

    private static boolean runs(Billing billing) {
        AtomicBoolean hasRun = new AtomicBoolean();
        billing.run(() -> hasRun.set(true));
        return hasRun.get();
    }

    private static CompletableFuture<Void> startJob(Billing billing, Runnable job) throws Exception {
        var ended = CompletableFuture.runAsync(() -> billing.run(() -> {
            EVENTS.add("job starts");
            job.run();
        }));
        await("job starts");
        return ended;
    }

    @Test
    void stopping_leader_finishes_its_running_call_before_the_next_instance_leads() throws Exception {
        var context = applications.start(consort.group("a"), Billing.class);
        Billing a = context.getBean(Billing.class);
        await("a leads");
        Semaphore finish = new Semaphore(0);
        var job = startJob(a, () -> {
            finish.acquireUninterruptibly();
            a.run(() -> EVENTS.add(Thread.interrupted() ? "job is interrupted" : "job ends"));
        });
        var closed = CompletableFuture.runAsync(context::close);
        Await.until("a refuses new calls", () -> !runs(a));
        Billing b = applications.start(consort.group("b"), Billing.class).getBean(Billing.class);
        LeaderElection election = LeaderElection.of(consort.group("b"), "billing");
        Await.until("a withdraws", () -> election.leader().isEmpty());
        var waiting = CompletableFuture.supplyAsync(() -> runs(b));

        finish.release();
        CompletableFuture.allOf(job, closed).get();
        await("b leads");
        assertEquals(
                "a granted, a leads, job starts, a ends, job ends, a revoked, b granted, b leads",
                String.join(", ", EVENTS));
        assertTrue(waiting.get());
    }

    @Test
    void writes_of_an_if_leader_method_are_refused_after_leadership_is_lost() throws Exception {
        Group group = consort.group("a");
        Billing a = applications.start(group, Billing.class).getBean(Billing.class);
        await("a leads");
        Database database = group.get(Database.class);

        a.run(() -> {
            LockInfo held = database.locks().join().get(0);
            database.unlock(new LockHandle(held.lock(), held.token().orElseThrow()))
                    .join();
            assertThrows(RejectedException.class, DistributedCounter.of(group, "invoices")::incrementAndGet);
            EVENTS.add("refused");
        });

        Thread.interrupted();
        assertTrue(EVENTS.contains("refused"));
    }

    @Test
    void method_annotated_with_if_leader_can_close_its_own_application_context() {
        var context = applications.start("spring.lifecycle.timeout-per-shutdown-phase=1h", Billing.class);

        context.getBean(Billing.class).run(context::close);

        assertTrue(EVENTS.contains("local revoked"));
    }

    @Test
    void a_leader_that_is_cut_off_interrupts_its_methods_and_can_lead_again() throws Exception {
        Billing a = applications.start(consort.group("a"), Billing.class).getBean(Billing.class);
        await("a leads");
        var job = startJob(a, () -> {
            awaitInterrupt();
            assertFalse(runs(a));
        });

        consort.cut("a");
        await("a revoked");
        job.get();
        consort.heal();
        Await.until("a leads again", () -> runs(a));
    }

    @Test
    void lazy_bean_becomes_leader_and_leads_again_after_its_context_restarts() throws Exception {
        var context = applications.start("spring.main.lazy-initialization=true", Billing.class);
        await("local leads");
        context.stop();
        assertFalse(runs(context.getBean(Billing.class)));

        context.start();
        Await.until("it leads again", () -> runs(context.getBean(Billing.class)));
    }

    static class Hidden {
        @Bean
        @Lazy
        Object hidden(Group group) {
            return new Billing(group);
        }
    }

    @Test
    void lazy_bean_whose_declared_type_lacks_its_leader_method_is_rejected() {
        var context = applications.start(consort.group("a"), Hidden.class);

        var failure = assertThrows(RuntimeException.class, () -> context.getBean("hidden"));

        assertTrue(failure.getMessage().contains("declare the bean with its class"), failure::toString);
    }

    @EnableScheduling
    static class Reminder {
        @Scheduled(fixedRate = 1)
        @IfLeader("billing")
        void remind() {
            EVENTS.add("reminded");
        }

        @Scheduled(initialDelay = 50)
        void later() {
            EVENTS.add("later");
        }
    }

    @Test
    void scheduled_method_is_skipped_on_a_follower_until_the_leader_dies() throws Exception {
        applications.start(consort.group("a"), Billing.class);
        await("a leads");
        applications.start(consort.group("b"), Reminder.class);
        await("later");
        assertFalse(EVENTS.contains("reminded"));

        consort.kill("a");
        await("reminded");
    }

    @EnableScheduling
    static class AtTheStart {
        @Scheduled(fixedRate = 3_600_000)
        @IfLeader("${job}")
        void hourly() {
            EVENTS.add("hourly");
        }

        @EventListener
        @IfLeader("jobs")
        void changed(LeadershipEvent event) {}

        @EventListener(ApplicationReadyEvent.class)
        @IfLeader("jobs")
        void ready() {
            EVENTS.add("ready");
        }
    }

    @Test
    void leader_only_calls_during_startup_wait_for_the_election_whose_name_may_have_placeholders() throws Exception {
        var context = applications.start("job=jobs consort.leader.timeout=1h", AtTheStart.class);

        await("ready");
        await("hourly");
        assertEquals(
                1,
                context.getBean(Group.class).get(Database.class).locks().get().size());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void call_is_skipped_with_a_warning_if_no_leader_is_elected_within_the_timeout(CapturedOutput output) {
        var context = applications.start(ALONE + " consort.leader.timeout=10ms", Billing.class);

        assertFalse(runs(context.getBean(Billing.class)));
        assertTrue(output.getAll().matches("(?s).*CONSORT-B102 .*Billing.run .*'billing'.*JOINING.*"), output::getAll);
    }

    @EnableScheduling
    static class TwoJobs {
        @Scheduled(fixedDelay = 1)
        @IfLeader("billing")
        void one() {}

        @Scheduled(fixedDelay = 1)
        @IfLeader("billing")
        void two() {}

        @Scheduled(fixedDelay = 5)
        void unrelated() {
            EVENTS.add("unrelated");
        }
    }

    @Test
    void scheduled_methods_wait_for_a_missing_leader_only_once_instead_of_on_every_run() throws Exception {
        applications.start(ALONE + " consort.leader.timeout=500ms", TwoJobs.class);

        // If every scheduled call waited for the leader timeout, this would take 200 s.
        Await.until("200 runs", () -> EVENTS.size() >= 200);
    }

    @EnableAsync
    static class Background {
        @Async
        @IfLeader("billing")
        void run() {
            EVENTS.add("job starts");
            awaitInterrupt();
            EVENTS.add("job ends");
        }
    }

    @Test
    void async_method_is_interrupted_when_leadership_is_lost() throws Exception {
        var context = applications.start("consort.local=true", Billing.class, Background.class);
        await("local leads");
        context.getBean(Background.class).run();
        await("job starts");

        Database database = context.getBean(Group.class).get(Database.class);
        LockInfo leadership = database.locks().get().get(0);
        database.unlock(new LockHandle(leadership.lock(), leadership.token().orElseThrow()))
                .get();
        await("job ends");
    }

    static class Final {
        @IfLeader("x")
        final void wrong() {}
    }

    static class Result {
        @IfLeader("x")
        int wrong() {
            return 1;
        }
    }

    static class Everywhere {
        @Leader("x")
        @Scheduled(fixedRate = 1)
        void wrong() {}
    }

    static class Twice {
        @Leader("x")
        void wrong() {}

        @Leader("x")
        void wrong(Grant grant) {}
    }

    static class Migration {
        @IfLeader("x")
        @PostConstruct
        void wrong() {}
    }

    static class Listener {
        @Leader("x")
        @EventListener(ContextRefreshedEvent.class)
        void wrong() {}
    }

    @Async
    static class Detached {
        @Leader("x")
        void wrong() {}
    }

    static class Proxied {
        @Leader("x")
        final void wrong() {}

        @IfLeader("x")
        void run() {}
    }

    @Test
    void invalid_method_with_a_leader_or_if_leader_annotation_fails_the_application_startup() {
        assertAll(Stream.of(
                        Final.class,
                        Result.class,
                        Everywhere.class,
                        Twice.class,
                        Migration.class,
                        Listener.class,
                        Detached.class,
                        Proxied.class)
                .map(bean -> () -> {
                    var failure = assertThrows(
                            RuntimeException.class, () -> applications.start(consort.group("a"), bean), bean::getName);
                    assertTrue(failure.getMessage().contains(bean.getName() + ".wrong("), failure::toString);
                }));
    }
}
