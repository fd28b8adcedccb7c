package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.consort.Force;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupSettings;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an in-memory group in which the host bundle stays stopped at one node while the other nodes continue. */
class SuspendTest {
    private static final long FOREVER = 3_600_000;

    private final SimSite site = new SimSite(1, List.of(new RingFactory()), List.of(new DatabaseFactory()));
    private final SimMachine a = site.machine("a");
    private final SimMachine b = site.machine("b");
    private final SimMachine c = site.machine("c");
    private final GroupSettings settings = GroupSettings.named("orders")
            .protocol("ring")
            .seeds(a.address(), b.address(), c.address())
            .with("suspicion.timeout.ms", "250")
            .with("heartbeat.ms", "40")
            .with("join.retry.ms", "40")
            .with("bootstrap.delay.ms", "0");

    @BeforeEach
    void bootstrap() {
        start(a, b, c);
        write(a, "old");
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void state_suspended_by_an_earlier_process_loses_against_the_newer_state_of_the_others() {
        suspend(c, FOREVER, settings);
        c.kill(false);
        write(a, "new");
        for (SimMachine machine : List.of(b, a)) {
            machine.stop();
            pass(1_000);
        }

        start(a, b, c);

        assertEquals(Set.of("old", "new"), tables(c));
    }

    @Test
    void group_resumes_after_a_host_bundle_refresh_without_waiting_for_a_node_that_left_for_good() {
        suspend(c, FOREVER, settings);
        c.kill(false);
        write(a, "new");

        suspend(a, 2_000, settings);
        suspend(b, 1_000, settings);
        pass(3_000);

        assertEquals(Set.of("old", "new"), tables(a));
    }

    @Test
    void resumed_node_adopts_the_newer_state_of_the_others_even_if_bootstrap_is_set_to_always() {
        suspend(a, 5_000, settings.with("bootstrap", "always"));
        write(b, "new");
        suspend(b, 6_000, settings);
        suspend(c, 6_000, settings);
        pass(9_000);

        assertEquals(Set.of("old", "new"), tables(a));
    }

    @Test
    void suspended_state_survives_even_if_all_disks_are_broken() throws IOException {
        for (SimMachine machine : List.of(a, b, c)) {
            machine.breakDisk(true);
            block(machine);
            suspend(machine, 3_000, settings);
        }
        pass(5_000);
        assertTrue(group(c).status().has(Kind.DISK_FAILING), group(c).stateDetail());

        List.of(a, b, c).forEach(machine -> machine.breakDisk(false));
        pass(7_000);

        assertEquals(Set.of("old"), tables(c));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failed_node_writes_its_rescue_file_once_the_disk_allows_it_with_or_without_a_bundle_refresh(
            boolean isRefreshed) throws IOException {
        suspend(b, FOREVER, settings);
        suspend(c, FOREVER, settings);
        Path blocked = block(a);
        a.restore(new byte[100]);
        suspend(a, 100, settings.with("bootstrap", "always"));
        pass(2_000);
        assertEquals(Group.State.LEFT, group(a).state(), group(a).stateDetail());
        if (isRefreshed) {
            suspend(a, 100, settings);
        }

        Files.delete(blocked);
        pass(3_000);

        assertEquals(1, group(a).status().rescueFiles().size());
        assertFalse(group(a).status().has(Kind.DISK_FAILING));
    }

    @Test
    void rescue_file_that_could_not_be_written_is_still_written_after_a_host_bundle_refresh() throws IOException {
        Path blocked = block(c);
        List<Runnable> repairs = List.of(site.cut(c, a), site.cut(c, b));
        pass(2_000);
        c.execute(() -> group(c).admin().changeStack(group(c).stack(), Force.IF_BLOCKED));
        pass(1_000);
        write(c, "c");
        // Force a's side twice, because the side that was forced more often prevails when the partition heals.
        for (int i = 0; i < 2; i++) {
            a.execute(() -> group(a).admin().changeStack(group(a).stack(), Force.EVEN_IF_ORDERING));
            pass(2_000);
        }
        repairs.forEach(Runnable::run);
        pass(5_000);
        assertTrue(group(c).status().has(Kind.DISK_FAILING), group(c).stateDetail());

        suspend(c, 100, settings);
        pass(2_000);
        assertTrue(group(c).status().has(Kind.DISK_FAILING), group(c).stateDetail());
        Files.delete(blocked);
        pass(3_000);

        assertEquals(Set.of("old"), tables(c));
        assertEquals(1, group(c).status().rescueFiles().size());
    }

    /** Makes the data directory unwritable by replacing it with a regular file. */
    private static Path block(SimMachine machine) throws IOException {
        Files.deleteIfExists(machine.dataDirectory());
        return Files.createFile(machine.dataDirectory());
    }

    private void start(SimMachine... machines) {
        List.of(machines).forEach(machine -> machine.start(settings));
        pass(3_000);
    }

    private void suspend(SimMachine machine, long awayMillis, GroupSettings next) {
        machine.refresh(List.of(), awayMillis, () -> next);
        pass(500);
    }

    private void write(SimMachine machine, String table) {
        machine.execute(() -> group(machine).get(Database.class).create(table));
        pass(500);
        assertTrue(tables(machine).contains(table));
    }

    private static Set<String> tables(SimMachine machine) {
        assertTrue(group(machine).status().isHealthy(), group(machine).stateDetail());
        return group(machine).get(Database.class).tables().keySet();
    }

    private static Group group(SimMachine machine) {
        return machine.group().orElseThrow();
    }

    private void pass(long millis) {
        site.clock().runUntil(site.clock().nowNanos() + millis * VirtualClock.MILLI);
    }
}
