package org.consort.objects;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.ProtocolStack;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.junit.ConsortExtension;
import org.consort.spi.Blocking;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A randomized test in which threads of every kind use all distributed objects. Meanwhile the threads are interrupted
 * and time out, and members crash, stop, are excluded and recover. The seed determines the faults, but not the thread
 * scheduling. Node a is never crashed or stopped.
 */
class RandomFaultsTest {

    private static final int CALLS_BETWEEN_FAULTS = 300;
    private static final int BURST = 16;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings -> settings.with("suspicion.timeout.ms", "1000")
                    .with("damping.ms", "0")
                    .with("database.lock.delay.ms", "500"));

    private enum Fault {
        CRASH,
        STOP,
        CUT,
        PAUSE,
        RECOVERY
    }

    private record Holder(Group group, BooleanSupplier isValid) {}

    /**
     * Tracks increments of a shared number: the results of the acknowledged increments, and the count of increments
     * whose outcome is unknown.
     */
    private record Sum(Set<Long> results, AtomicLong unknown) {

        Sum() {
            this(ConcurrentHashMap.newKeySet(), new AtomicLong());
        }

        void increment(LongSupplier call) {
            try {
                assertTrue(results.add(call.getAsLong()), "two updates have the same result");
            } catch (OutcomeUnknownException e) {
                unknown.incrementAndGet();
            }
        }

        void check(long total) {
            assertFalse(results.isEmpty());
            assertTrue(
                    total >= results.size() && total <= results.size() + unknown.get(), "updates are lost or repeated");
        }
    }

    private final Queue<Throwable> violations = new ConcurrentLinkedQueue<>();
    private final List<Caller<?>> workers = new ArrayList<>();
    private final Set<Thread> interruptible = ConcurrentHashMap.newKeySet();
    private final Semaphore calls = new Semaphore(0);
    private final Map<String, Set<Holder>> holders = new ConcurrentHashMap<>();
    private final Sum counted = new Sum();
    private final Sum merged = new Sum();
    private final Sum swapped = new Sum();
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Long> added = ConcurrentHashMap.newKeySet();
    private final Set<Long> processed = ConcurrentHashMap.newKeySet();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> published = ConcurrentHashMap.newKeySet();
    private final List<Queue<Long>> received = new ArrayList<>();
    private volatile boolean isOver;

    static LongStream seeds() {
        return Seeds.fixedAndFresh("objects", 2, 2);
    }

    @AfterEach
    void stop_workers() {
        isOver = true;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void guarantees_of_all_objects_hold_under_random_faults(long seed) throws Exception {
        Random random = new Random(seed);
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        if (seed % 2 == 0) {
            faults.remove(Fault.RECOVERY);
        } else {
            consort.group("a")
                    .admin()
                    .changeStack(new ProtocolStack("quorum", Map.of("storage", "durable")))
                    .join();
        }
        Collections.shuffle(faults, random);
        consort.groups().forEach(group -> use(group, random));
        for (Fault fault : faults) {
            awaitCalls(random);
            inject(fault, random);
            consort.awaitView("a", "b", "c");
        }
        awaitCalls(random);
        isOver = true;
        workers.forEach(Caller::join);

        checkTheEnd(consort.group("a"));
    }

    private void inject(Fault fault, Random random) throws InterruptedException {
        List<String> others = new ArrayList<>(List.of("a", "b", "c"));
        String victim = others.remove(random.nextInt(fault == Fault.CUT || fault == Fault.PAUSE ? 0 : 1, 3));
        switch (fault) {
            case CRASH -> consort.kill(victim);
            case STOP -> consort.stop(victim);
            case CUT -> consort.cut(victim);
            case PAUSE -> consort.pause(victim);
            case RECOVERY -> List.of("b", "c").forEach(consort::pause);
        }
        if (fault == Fault.RECOVERY) {
            List.of("b", "c").forEach(consort::kill);
            List.of("b", "c").forEach(name -> use(consort.start(name), random));
            return;
        }
        consort.awaitView(others.toArray(String[]::new));
        awaitCalls(random);
        switch (fault) {
            case CUT -> consort.heal();
            case PAUSE -> consort.resume(victim);
            default -> use(consort.start(victim), random);
        }
    }

    private void awaitCalls(Random random) throws InterruptedException {
        calls.drainPermits();
        for (int i = 0; i < CALLS_BETWEEN_FAULTS; i++) {
            boolean hasProgress = calls.tryAcquire(60, TimeUnit.SECONDS);
            checkViolations();
            assertTrue(hasProgress, "all calls hang");
            interruptible.stream().skip(random.nextInt(60)).findFirst().ifPresent(Thread::interrupt);
        }
    }

    private void checkViolations() {
        violations.forEach(Assertions::fail);
    }

    private void checkTheEnd(Group group) throws InterruptedException {
        Caller.awaitLocks(group, 0);
        counted.check(DistributedCounter.of(group, "n").get());
        merged.check(map(group).getLinearizable("sum").orElseThrow());
        swapped.check(requireNonNull(map(group).get("swapped")));
        while (queue(group).size() > 0) {
            process(queue(group)
                    .poll(Duration.ofSeconds(30))
                    .orElseThrow(() -> new AssertionError("a claim has leaked")));
        }
        assertTrue(!added.isEmpty() && processed.containsAll(added), "an item is lost");
        topic(group).publish(0L);
        Caller.awaitAt(group, () -> received.get(0).contains(0L));
        List<List<Long>> sequences = received.stream().map(List::copyOf).toList();
        Set<Long> distinct = Set.copyOf(sequences.get(0));
        assertEquals(distinct.size(), sequences.get(0).size(), "a message is repeated");
        assertTrue(!published.isEmpty() && distinct.containsAll(published), "a message is lost");
        checkOrderOfBursts(sequences.get(0));
        sequences.forEach(
                part -> assertTrue(Collections.indexOfSubList(sequences.get(0), part) >= 0, "subscribers disagree"));
        checkViolations();
    }

    private void use(Group group, Random seeds) {
        Queue<Long> messages = new ConcurrentLinkedQueue<>();
        received.add(messages);
        topic(group).subscribe(messages::add);
        for (ThreadKind kind : ThreadKind.available()) {
            Random random = new Random(seeds.nextLong());
            workers.add(Caller.start(kind, () -> {
                interruptible.add(Thread.currentThread());
                while (!isOver && group.state() != Group.State.LEFT) {
                    attempt(() -> call(group, random));
                }
                return interruptible.remove(Thread.currentThread());
            }));
        }
    }

    private void attempt(Executable call) {
        try {
            call.execute();
            calls.release();
        } catch (InterruptedException | LockLostException | NotExecutedException | OutcomeUnknownException expected) {
            // These failures are reported to the caller, so they do not violate any guarantee.
        } catch (Throwable e) {
            if (!(e instanceof RejectedException rejected && rejected.errorCode() == DatabaseError.STALE_TOKEN)) {
                violations.add(e);
            }
        }
    }

    private void call(Group group, Random random) throws InterruptedException {
        Duration timeout = Duration.ofMillis(random.nextInt(20));
        long number = numbers.incrementAndGet();
        switch (random.nextInt(11)) {
            case 0 -> lock(group, timeout, random.nextInt(3));
            case 1 -> lead(group, timeout);
            case 2 ->
                DistributedSemaphore.of(group, "s", 2).tryAcquire(timeout).ifPresent(permit -> {
                    try (permit) {
                        hold(
                                "permit",
                                2,
                                new Holder(group, permit::isValid),
                                () -> map(group).put("other", number));
                    }
                });
            case 3 -> {
                DistributedCounter counter = DistributedCounter.of(group, "n");
                counted.increment(
                        random.nextBoolean()
                                ? counter::incrementAndGet
                                : () -> Outcome.of(counter.incrementAndGetAsync())
                                        .join()
                                        .orThrow());
            }
            case 4 -> merged.increment(() -> requireNonNull(map(group).merge("sum", 1L, Long::sum)));
            case 5 -> {
                queue(group).add(number);
                added.add(number);
            }
            case 6 ->
                queue(group).poll(timeout).ifPresent(item -> {
                    try (item) {
                        if (item.attempt() > 2 || random.nextInt(4) > 0) {
                            process(item);
                        }
                    }
                });
            case 7 -> {
                topic(group).publish(number);
                published.add(number);
                publishBurst(group);
            }
            case 8 -> lockAsync(group, timeout);
            case 9 -> swapped.increment(() -> swapAsync(group));
            default -> {
                DistributedMap.of(group, "scratch" + number, Long.class, Long.class)
                        .put(1L, 1L);
                Outcome.of(group.get(Database.class).drop("map.scratch" + number))
                        .join();
            }
        }
    }

    /** Publishes consecutive numbers asynchronously. They are negative, and each burst has a block of its own. */
    private void publishBurst(Group group) {
        long first = -numbers.incrementAndGet() * BURST;
        Topic<Long> topic = topic(group);
        LongStream.range(first, first + BURST)
                .mapToObj(message -> Outcome.of(topic.publishAsync(message).thenRun(() -> published.add(message))))
                .toList()
                .forEach(Blocking::join);
    }

    private static void checkOrderOfBursts(List<Long> messages) {
        Map<Long, Long> lastOfBurst = new HashMap<>();
        for (long message : messages) {
            Long last = message < 0 ? lastOfBurst.put(Math.floorDiv(message, BURST), message) : null;
            assertTrue(last == null || last < message, "an asynchronous message is overtaken");
        }
    }

    /** Tries to acquire the lock. While holding it, starts tasks in the common pool that compete for the same lock. */
    private void lock(Group group, Duration timeout, int tasks) throws InterruptedException {
        DistributedLock lock = DistributedLock.of(group, "x");
        if (lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            try {
                for (int i = 0; i < tasks; i++) {
                    CompletableFuture.runAsync(() -> attempt(() -> lock(group, timeout, 0)));
                }
                holdAlone("lock", group, lock.grant());
            } finally {
                lock.unlock();
            }
        }
    }

    private void lockAsync(Group group, Duration timeout) {
        await(DistributedLock.of(group, "x").tryLockAsync(timeout)).ifPresent(held -> {
            try {
                holdAlone("lock", group, held.grant());
            } finally {
                var unused = held.releaseAsync();
            }
        });
    }

    private static long swapAsync(Group group) {
        while (true) {
            Optional<Long> old = await(map(group).getAsync("swapped"));
            if (old.isEmpty()
                    ? await(map(group).putIfAbsentAsync("swapped", 1L)).isEmpty()
                    : await(map(group).replaceAsync("swapped", old.get(), old.get() + 1))) {
                return old.orElse(0L) + 1;
            }
        }
    }

    private static <T> T await(CompletableFuture<T> future) {
        return Outcome.of(future).join().orThrow();
    }

    private void lead(Group group, Duration timeout) throws InterruptedException {
        CompletableFuture<Void> hasLed = new CompletableFuture<>();
        try (Registration unused = LeaderElection.of(group, "e").run(grant -> {
            attempt(() -> holdAlone("leader", group, grant));
            hasLed.complete(null);
        })) {
            Blocking.await(hasLed, timeout.toNanos());
        }
    }

    private void holdAlone(String what, Group group, Grant grant) {
        hold(what, 1, new Holder(group, grant::isValid), () -> {
            long token = grant.fencingToken();
            Long previous = map(group).fencedBy(grant).put(what, token);
            assertTrue(previous == null || previous < token, "the token has not risen");
            assertEquals(token, map(group).fencedBy(grant).put(what, token), "another holder has written");
        });
    }

    /**
     * Runs {@code work} as a holder, and asserts that at most {@code limit} holders are valid at the same time. An
     * excluded holder may not have noticed its exclusion yet, so a holder counts only if it is still valid after a read
     * point. The read point proves that the holder's incarnation was a member when the holders were listed.
     */
    private void hold(String what, int limit, Holder holder, Runnable work) {
        Set<Holder> inside = holders.computeIfAbsent(what, none -> ConcurrentHashMap.newKeySet());
        inside.add(holder);
        try {
            List<Holder> together = List.copyOf(inside);
            if (together.size() > limit) {
                assertTrue(
                        together.stream()
                                        .filter(each -> each.isValid().getAsBoolean()
                                                && Outcome.of(each.group().readPoint())
                                                        .join()
                                                        .isDone()
                                                && each.isValid().getAsBoolean())
                                        .count()
                                <= limit,
                        "too many hold the " + what);
            }
            work.run();
        } finally {
            inside.remove(holder);
        }
    }

    private void process(WorkQueue<Long>.Item item) {
        processed.add(item.value());
        assertTrue(!item.ack() || acknowledged.add(item.value()), "an item is acknowledged twice");
    }

    private static DistributedMap<String, Long> map(Group group) {
        return DistributedMap.of(group, "m", String.class, Long.class);
    }

    private static WorkQueue<Long> queue(Group group) {
        return WorkQueue.of(group, "q", Long.class);
    }

    private static Topic<Long> topic(Group group) {
        return Topic.of(group, "t", Long.class);
    }
}
