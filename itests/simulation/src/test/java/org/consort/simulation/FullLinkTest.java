package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests groups whose members saturate their links, without any failures. Each member also requests read points, as a
 * lock holder does, and makes small writes.
 */
class FullLinkTest {

    private static final long MILLI = VirtualClock.MILLI;
    private static final long MBIT = 125_000;
    private static final int OUTSTANDING_BYTES = 8 << 20;

    private static final long LEASE_MILLIS = 1500;
    private static final long CONFIRMATION_MILLIS = LEASE_MILLIS / 3 * 2;

    @AutoClose
    private final SimSite site =
            new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()));

    private final List<User> users = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        // protocol, members, senders, Mbit/s, message size, level, seconds, minimum share of the theoretical
        // throughput, maximum median ms for a small write
        "ring,   3, 3,  100,   32000, ATOMIC,       5, 0.9,   100",
        "ring,   3, 3,   50,    8000, BEST_EFFORT,  5, 0.9,   150",
        "ring,   5, 1,  100,   32000, ATOMIC,       5, 0.85,  100",
        "ring,   5, 1,   20,   32000, ATOMIC,       5, 0.85,  300",
        "quorum, 3, 3,  100,   32000, ATOMIC,       5, 0.9,   100",
        "quorum, 3, 2,   50,    8000, RELIABLE,     5, 0.9,   150",
        "quorum, 3, 3,   20,   32768, RELIABLE,    10, 0.9,   500"
    })
    @Tag("full")
    void saturated_links_cause_no_lease_expiry_leader_change_or_exclusion(
            String protocol,
            int members,
            int senders,
            int mbits,
            int size,
            Delivery level,
            int seconds,
            double share,
            long writeMillis) {
        start(protocol, members);
        users.forEach(user -> site.limitUplink(user.machine, mbits * MBIT));
        String before = leadersAndViews();
        List<User> sending = users.subList(members - senders, members);
        users.forEach(user -> user.machine.execute(user::write));
        pass(500);
        sending.forEach(user -> user.saturate(size, level));

        // Wait for the initial burst to drain. Each sender may send 1 MB at first, because the link's rate is not known
        // yet.
        pass(Math.max(500, 8000L * members * senders / mbits));
        users.forEach(User::forgetBurst);
        pass(seconds * 1000L);

        double rate = users.stream().mapToLong(user -> user.sentBytes).sum() / (double) seconds;
        String seen = protocol + " " + mbits + ": " + rate / limit(protocol, sending, mbits * MBIT) + " " + users;
        assertEquals(before, leadersAndViews(), seen);
        assertTrue(rate >= share * limit(protocol, sending, mbits * MBIT), seen);
        for (User user : users) {
            assertTrue(
                    user.longestSilenceMillis <= CONFIRMATION_MILLIS && user.medianWriteMillis() <= writeMillis, seen);
        }
        sending.forEach(user -> assertTrue(user.sentBytes >= rate * seconds / senders / 2, seen));
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "ring,   3, 3,   20,   32000, ATOMIC,      60, 0.85,  400",
        "ring,   3, 3, 1000,   32000, ATOMIC,       1, 0.8,   100",
        "ring,   3, 3,   20, 1000000, ATOMIC,      20, 0.8,  2000",
        "quorum, 3, 3,   20,   32000, ATOMIC,      60, 0.9,   400",
        "quorum, 3, 3, 1000,   32000, ATOMIC,       1, 0.9,   100",
        "quorum, 3, 3,   20, 1000000, ATOMIC,      20, 0.8,  2500",
        "ring,   5, 5,   20,   32000, ATOMIC,      10, 0.85,  700",
        "quorum, 5, 5,   20,   32000, ATOMIC,      10, 0.9,  2000",
        "quorum, 5, 5,   20,  128000, ATOMIC,      10, 0.9,  2000",
        "quorum, 7, 7,   20,   32000, ATOMIC,      10, 0.9,  2500",
        "ring,   7, 7,   20,  128000, ATOMIC,      10, 0.8,  1200"
    })
    void saturated_links_cause_no_lease_expiry_leader_change_or_exclusion_in_longer_runs(
            String protocol,
            int members,
            int senders,
            int mbits,
            int size,
            Delivery level,
            int seconds,
            double share,
            long writeMillis) {
        saturated_links_cause_no_lease_expiry_leader_change_or_exclusion(
                protocol, members, senders, mbits, size, level, seconds, share, writeMillis);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"ring, up", "quorum, up", "quorum, down"})
    void member_on_a_slow_link_does_not_throttle_the_other_members(String protocol, String direction) {
        start(protocol, 3);
        users.forEach(user -> site.limitUplink(user.machine, 100 * MBIT));
        if (direction.equals("up")) {
            site.limitUplink(users.get(2).machine, 2 * MBIT);
        } else {
            site.limitDownlinks(users.get(2).machine, 2 * MBIT);
        }
        users.subList(0, 2).forEach(user -> user.saturate(32_000, Delivery.ATOMIC));

        pass(protocol.equals("ring") ? 5000 : 0);
        users.forEach(User::forgetBurst);
        // Measure for only 5 s, because the leader's log would fill up after that.
        pass(5000);

        long bytes = users.get(0).sentBytes + users.get(1).sentBytes;
        assertTrue(bytes / 5 > 10 * 2 * MBIT, users::toString);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"0", "5000"})
    void senders_that_start_on_saturated_links_cause_no_pause_as_long_as_a_lease(long apartMillis) {
        start("quorum", 5);
        users.forEach(user -> site.limitUplink(user.machine, 20 * MBIT));

        for (User user : users) {
            user.saturate(32_000, Delivery.ATOMIC);
            pass(apartMillis);
        }
        pass(10_000);

        assertTrue(users.stream().allMatch(user -> user.longestSilenceMillis < LEASE_MILLIS), users::toString);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "ring,   128000, ATOMIC",
        "quorum, 128000, ATOMIC",
        "quorum, 128000, BEST_EFFORT",
        "ring,    32768, RELIABLE",
        "quorum,  32768, RELIABLE",
        "quorum, 128000, RELIABLE"
    })
    void group_that_starts_with_large_messages_keeps_its_locks_and_its_leader(
            String protocol, int size, Delivery level) {
        start(protocol, 7);
        users.forEach(user -> site.limitUplink(user.machine, 20 * MBIT));
        String before = leadersAndViews();

        users.forEach(user -> user.saturate(size, level));
        pass(10_000);

        assertEquals(before, leadersAndViews());
        assertTrue(users.stream().allMatch(user -> user.longestSilenceMillis < LEASE_MILLIS), users::toString);
    }

    /**
     * The block size grows after the first messages have been split. One block then contains fragments of several
     * messages, with unsplit messages between them.
     */
    @ParameterizedTest
    @CsvSource({"ring", "quorum"})
    void messages_that_were_split_for_a_slow_link_arrive_whole_and_in_order(String protocol) {
        start(protocol, 3);
        Random random = new Random(1);
        List<ByteBuffer> sent = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            byte[] message = new byte[i % 3 == 0 ? 16 : 33_000 + random.nextInt(10_000)];
            random.nextBytes(message);
            sent.add(ByteBuffer.wrap(message));
        }
        List<ByteBuffer> received = new ArrayList<>();
        users.get(2).group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                received.add(message.payload());
            }
        });

        users.get(1)
                .machine
                .execute(() -> sent.forEach(message -> users.get(1).group.submit(message.duplicate())));
        pass(1000);

        assertEquals(sent, received);
    }

    @ParameterizedTest
    @CsvSource({"ring", "quorum"})
    void the_only_member_of_a_group_does_not_wait_for_ticks_to_send_a_large_entry(String protocol) {
        start(protocol, 1);
        User user = users.get(0);
        Database database = user.group.get(Database.class);

        user.machine.execute(() -> database.put("small", Key.of("large"), new byte[1 << 20]));
        pass(40);

        assertTrue(database.get("small", Key.of("large")).isPresent());
    }

    /**
     * Returns the theoretical throughput in bytes per second. In a ring, a block crosses all links but one. A leader
     * sends a block to all members except the block's origin.
     */
    private double limit(String protocol, List<User> sending, double link) {
        int members = users.size();
        if (protocol.equals("ring")) {
            return sending.size() == members ? link * members / (members - 1) : link;
        }
        double leaderShare = (double) users.get(0).sentBytes
                / users.stream().mapToLong(user -> user.sentBytes).sum();
        return link / (members - 2 + leaderShare);
    }

    private void start(String protocol, int members) {
        List<SimMachine> machines =
                IntStream.range(0, members).mapToObj(i -> site.machine("m" + i)).toList();
        GroupSettings settings = GroupSettings.named("bulk")
                .protocol(protocol)
                .seeds(machines.get(0).address());
        for (SimMachine machine : machines) {
            machine.start(settings);
            pass(3000);
            users.add(new User(machine, machine.group().orElseThrow()));
        }
        machines.get(0).execute(() -> users.get(0).group.get(Database.class).create("small"));
        pass(100);
        users.forEach(user -> user.machine.execute(user::confirm));
        pass(1500);
    }

    private String leadersAndViews() {
        return users.stream()
                .map(user -> user.group.view().number() + " "
                        + user.group.statistics().text("quorum.term", "") + " "
                        + user.group.statistics().text("ring.bypasses", ""))
                .toList()
                .toString();
    }

    private void pass(long millis) {
        site.clock().runUntil(site.clock().nowNanos() + millis * MILLI);
    }

    private final class User {
        final SimMachine machine;
        final Group group;
        final List<Long> writeMillis = new ArrayList<>();
        long sentBytes;
        long longestSilenceMillis;

        User(SimMachine machine, Group group) {
            this.machine = machine;
            this.group = group;
        }

        void saturate(int size, Delivery level) {
            ByteBuffer payload = ByteBuffer.allocate(size);
            machine.execute(() ->
                    IntStream.range(0, Math.min(256, OUTSTANDING_BYTES / size)).forEach(i -> send(payload, level)));
        }

        private void send(ByteBuffer payload, Delivery level) {
            group.submit(payload, level).whenComplete((receipt, refusal) -> {
                sentBytes += refusal == null ? payload.remaining() : 0;
                later(refusal == null ? 0 : 100, () -> send(payload, level));
            });
        }

        void confirm() {
            group.readPoint();
            group.spi()
                    .sinceConfirmed()
                    .ifPresent(time -> longestSilenceMillis = Math.max(longestSilenceMillis, time.toMillis()));
            later(100, this::confirm);
        }

        void write() {
            long beganNanos = site.clock().nowNanos();
            group.get(Database.class)
                    .put("small", Key.of(machine.name()), new byte[8])
                    .whenComplete((revision, refusal) -> {
                        writeMillis.add(
                                refusal == null ? (site.clock().nowNanos() - beganNanos) / MILLI : Long.MAX_VALUE);
                        later(50, this::write);
                    });
        }

        private void later(long millis, Runnable task) {
            site.clock().after(millis * MILLI, () -> machine.execute(task));
        }

        void forgetBurst() {
            sentBytes = 0;
            writeMillis.clear();
        }

        long medianWriteMillis() {
            return writeMillis.stream()
                    .sorted()
                    .skip(writeMillis.size() / 2)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }

        @Override
        public String toString() {
            return sentBytes / 1000 + " KB sent, unconfirmed for " + longestSilenceMillis + " ms, writes take "
                    + medianWriteMillis() + " ms";
        }
    }

    /** Tests links that can queue only a few frames at a time. */
    @Nested
    class Scripted extends Scenarios {

        @ParameterizedTest
        @ValueSource(ints = {1, 2, 3})
        void bootstrap_and_state_transfer_work_over_links_with_tiny_queues(int room) {
            cluster.setRoom(room);
            cluster.startAll("a", "b");
            String padding = "x".repeat(900);
            for (int i = 0; i < 3_000; i++) {
                cluster.history("a").add(i + padding);
            }
            cluster.start("c");
            cluster.awaitTogether("a", "b", "c");
            cluster.history("c").add("last");
            cluster.await(
                    "all entries everywhere",
                    () -> cluster.groups.keySet().stream()
                            .allMatch(n -> cluster.history(n).entries.size() == 3_001));

            assertEquals(cluster.history("a").entries, cluster.history("b").entries);
            assertEquals(cluster.history("a").entries, cluster.history("c").entries);
        }

        @Test
        void crashed_member_is_removed_and_rejoins_over_links_with_tiny_queues() {
            cluster.settings = cluster.settings.with("damping.ms", "50");
            cluster.setRoom(1);
            cluster.startAll("a", "b", "c");
            cluster.kill("a");
            cluster.awaitTogether("b", "c");
            cluster.start("a");
            cluster.awaitTogether("a", "b", "c");
        }
    }
}
