package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.SecurityLevel;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.ConsortNode;
import org.consort.quorum.QuorumFactory;
import org.consort.simulation.SecurityRules.Configuration;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a durable node uses the security level and the secrets from its configuration, regardless of what its log
 * or a peer reports.
 */
class ConfiguredSecurityTest {

    private static final Configuration ENCRYPTED =
            Configuration.UNPROTECTED.withLevels(SecurityLevel.ENCRYPTED, SecurityLevel.ENCRYPTED);

    private final SimSite site = new SimSite(1, List.of(new QuorumFactory()), List.of(new DatabaseFactory()));
    private final SecurityRules rules = new SecurityRules(site.clock(), SecurityRules.Flaw.NONE, () -> 0);
    private final SimMachine a = site.machine("a");
    private final SimMachine b = site.machine("b");
    private final SimMachine c = site.machine("c");
    private GroupSettings settings = GroupSettings.named("orders")
            .protocol("quorum")
            .with("quorum.storage", "durable")
            .seeds(a.address())
            .with("bootstrap.delay.ms", "0");

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void group_switched_to_encryption_while_stopped_keeps_its_state_and_rejects_a_node_without_the_secret() {
        start(Configuration.UNPROTECTED, a);
        createTable(a, "payroll");
        stop(a);

        start(ENCRYPTED, a);
        start(Configuration.UNPROTECTED, b);

        assertEquals(Set.of("payroll"), tables(a));
        assertEquals(1, group(a).view().size());
        assertDenied(b);
    }

    @Test
    void node_configured_with_encryption_does_not_join_an_unprotected_group() {
        start(Configuration.UNPROTECTED, a);

        start(ENCRYPTED, b);

        assertEquals(1, group(a).view().size());
        assertDenied(b);
    }

    @Test
    void a_voter_that_was_down_while_the_secret_changed_rejoins_with_only_the_new_secret() {
        settings = settings.seeds(a.address(), b.address(), c.address());
        start(ENCRYPTED.withSecrets("k1"), a, b, c);
        stop(c);
        for (Configuration step : List.of(
                ENCRYPTED.withSecrets("k1", "k2"), ENCRYPTED.withSecrets("k2", "k1"), ENCRYPTED.withSecrets("k2"))) {
            List.of(a, b).forEach(machine -> rules.configure(machine, step));
            pass(2_000);
        }
        createTable(a, "later");

        start(ENCRYPTED.withSecrets("k2"), c);

        assertEquals(Set.of("later"), tables(c));
        assertEquals(3, group(c).status().voters().size());
    }

    @Test
    void group_is_protected_after_its_security_transition_even_if_an_excluded_member_has_not_finished_it() {
        settings = settings.seeds(a.address(), b.address(), c.address());
        start(ENCRYPTED.withLevels(SecurityLevel.ENCRYPTED, SecurityLevel.NONE), a, b, c);
        c.pause(60_000);
        pass(5_000);

        for (SimMachine machine : List.of(a, b)) {
            assertFalse(group(a).admin().security().isProtected());
            rules.configure(machine, ENCRYPTED);
            machine.execute(() -> ConsortNode.tightenSecurity(group(machine), rules.settings(machine, settings)));
            pass(2_000);
        }

        assertTrue(group(a).admin().security().isProtected());
        assertTrue(group(b).admin().security().isProtected());
    }

    private void start(Configuration configuration, SimMachine... machines) {
        for (SimMachine machine : machines) {
            rules.configure(machine, configuration);
            machine.start(rules.settings(machine, settings));
        }
        pass(10_000);
    }

    private void stop(SimMachine machine) {
        machine.stop();
        pass(10_000);
    }

    private void createTable(SimMachine machine, String table) {
        machine.execute(() -> group(machine).get(Database.class).create(table));
        pass(500);
    }

    private static Set<String> tables(SimMachine machine) {
        assertTrue(group(machine).status().isHealthy(), group(machine).status().conditions()::toString);
        return group(machine).get(Database.class).tables().keySet();
    }

    private static void assertDenied(SimMachine machine) {
        assertEquals(Group.State.JOINING, group(machine).state());
        assertTrue(
                group(machine).stateDetail().contains("the same 'security' setting and secrets"),
                group(machine).stateDetail());
    }

    private static Group group(SimMachine machine) {
        return machine.group().orElseThrow();
    }

    private void pass(long millis) {
        site.clock().runUntil(site.clock().nowNanos() + millis * VirtualClock.MILLI);
    }
}
