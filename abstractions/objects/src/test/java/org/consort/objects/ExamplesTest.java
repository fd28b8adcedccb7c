package org.consort.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.consort.Group;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the code examples of {@code docs/guide/objects.md} and {@code docs/guide/testing-applications.md}. */
class ExamplesTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private Group group;

    @BeforeEach
    void set_up() {
        group = consort.group("b");
    }

    @Test
    void another_member_acquires_the_lock_when_its_holder_crashes() throws InterruptedException {
        DistributedLock.of(consort.group("a"), "invoice").lock();
        Lock lock = DistributedLock.of(consort.group("b"), "invoice");
        assertFalse(lock.tryLock());

        consort.kill("a");

        assertTrue(lock.tryLock(5, TimeUnit.SECONDS));
    }

    @Test
    void lock() throws InterruptedException {
        Lock lock = DistributedLock.of(group, "invoice-42");
        if (lock.tryLock(5, TimeUnit.SECONDS)) {
            try {
                sendInvoice();
            } finally {
                lock.unlock();
            }
        }
        assertEquals("sent", output.remove());
    }

    @Test
    void invoice_example_gets_a_counter_value_and_a_fencing_token_under_a_lock() {
        DistributedLock lock = DistributedLock.of(group, "invoices");
        lock.lock();
        try {
            long number = DistributedCounter.of(group, "invoice-numbers").incrementAndGet();
            storeInvoice(number, lock.fencingToken());
        } finally {
            lock.unlock();
        }
        assertTrue(output.remove().matches("invoice 1 with token [1-9]\\d*"));
    }

    private void storeInvoice(long number, long fencingToken) {
        output.add("invoice " + number + " with token " + fencingToken);
    }

    @Test
    void leader_election_example_runs_the_task_of_the_leader() throws InterruptedException {
        LeaderElection.of(group, "scheduler").run(grant -> scheduleJobs());
        assertEquals("scheduling", Caller.next(output));
    }

    @Test
    void map() throws InterruptedException {
        var prices = DistributedMap.of(group, "prices", String.class, Long.class);
        prices.listen((product, price) -> show(product, price));
        prices.put("tea", 250L);
        long price = prices.get("tea");
        assertEquals(250, price);
        assertEquals("tea Optional[250]", Caller.next(output));
    }

    @Test
    void map_example_stores_a_list_as_a_value() {
        var tags = DistributedMap.of(group, "tags", Codec.of(String.class), Codec.listOf(String.class));
        tags.put("tea", List.of("green", "loose"));
        assertEquals(List.of("green", "loose"), tags.get("tea"));
    }

    @Test
    void asynchronous_put_example_stores_both_entries() {
        var prices = DistributedMap.of(group, "prices", String.class, Long.class);
        CompletableFuture<?> tea = prices.putAsync("tea", 250L);
        CompletableFuture<?> coffee = prices.putAsync("coffee", 300L);
        CompletableFuture.allOf(tea, coffee).join();
        assertEquals(2, prices.size());
    }

    @Test
    void id_generator_example_returns_consecutive_ids() {
        IdGenerator orders = IdGenerator.of(group, "orders");
        long id = orders.next();
        assertEquals(id + 1, orders.next());
    }

    @Test
    void request_example_gets_replies_from_one_member_or_from_all() {
        Duration timeout = Duration.ofSeconds(30);
        Member member = group.view().member("b").orElseThrow();
        group.registerReceiver(request -> request.reply(UTF_8.encode("load " + load())));
        ByteBuffer one = group.to(member).ask(UTF_8.encode("load?"), timeout).join();
        var all = group.askAll(UTF_8.encode("load?"), timeout).join();
        assertEquals("load 7", UTF_8.decode(one).toString());
        assertEquals(
                List.of(false, true, false),
                all.values().stream().map(Outcome::isDone).toList());
    }

    private static int load() {
        return 7;
    }

    @Test
    void queue() throws InterruptedException {
        WorkQueue<String> emails = WorkQueue.of(group, "emails", String.class);
        emails.add("ada@example.com");
        try (var item = emails.take()) {
            send(item.value());
            item.ack();
        }
        assertEquals("ada@example.com", output.remove());
        assertEquals(0, emails.size());
    }

    @Test
    void fencing() {
        var balances = DistributedMap.of(group, "balances", String.class, Long.class);
        DistributedLock lock = DistributedLock.of(group, "account-7");
        lock.lock();
        try {
            long balance = balances.getOrDefault("7", 0L);
            balances.put("7", balance + 100);
        } finally {
            lock.unlock();
        }
        assertEquals(100, balances.get("7"));
    }

    @Test
    void event_loop() {
        var balances = DistributedMap.of(group, "balances", String.class, Long.class);
        var deposit = DistributedLock.of(group, "account-7")
                .withLockAsync(grant -> balances.getAsync("7")
                        .thenCompose(old -> balances.fencedBy(grant).putAsync("7", old.orElse(0L) + 100)));
        deposit.join();
        assertEquals(100, balances.get("7"));
    }

    @Test
    void cache() {
        var map = DistributedMap.of(group, "pages", String.class, String.class);
        var pages = map.withMaximumSize(10_000);
        pages.put("/", "<h1>Tea</h1>");
        assertEquals(1, pages.size());
    }

    @Test
    void registry() {
        var shops = DistributedMap.of(group, "shops", String.class, String.class);
        EphemeralEntry entry = shops.putEphemeral(group.self().name(), "http://10.0.0.7:8080");
        entry.written().join();
        assertEquals(1, shops.size());
        entry.close();
        assertEquals(0, shops.size());
    }

    private void sendInvoice() {
        output.add("sent");
    }

    private void scheduleJobs() {
        output.add("scheduling");
    }

    private void show(String product, Optional<Long> price) {
        output.add(product + " " + price);
    }

    private void send(String address) {
        output.add(address);
    }
}
