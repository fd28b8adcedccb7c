package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.View;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.ByteWriter;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Injects faults into the holder of a lock. {@link LockClients} checks that holders never overlap, and this class
 * checks the rule <em>Prompt</em>: the lock passes on as soon as the group can know that its holder has stopped.
 */
class LockHandOverTest {

    private static final long STEP_MILLIS = 50;
    private static final long PROMPT_MILLIS = 200;
    private static final long AWAIT_MILLIS = 120_000;
    private static final long EXCLUSION_MILLIS = 4_000;
    private static final long REJOIN_MILLIS = 3_000;

    enum Fault {
        PAUSE,
        PARTITION,
        LONG_PAUSE,
        KILL,
        LEAVE,
        KILL_WHILE_EXCLUDED,
        KILL_AFTER_REJOIN,
        LEAVE_WHILE_EXCLUDED,
        POWER_LOSS_AND_RESTART,
        STOP_AND_START_ALL
    }

    @ParameterizedTest
    @EnumSource
    void lock_passes_on_without_overlap_and_without_needless_delay(Fault fault) {
        for (String stack : List.of("ring", "quorum", "durable")) {
            try (Run run = new Run(stack, new DatabaseFactory(), fault.ordinal())) {
                run.inject(fault);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring", "quorum", "durable"})
    void rules_hold_in_a_random_sequence_of_faults(String stack) {
        long seeds = Long.getLong("consort.lock.seeds", 1);
        for (long seed = 0; seed < seeds; seed++) {
            try (Run run = new Run(stack, new DatabaseFactory(), seed)) {
                for (int i = 0; i < 6; i++) {
                    run.inject(run.random.pick(List.of(Fault.values())));
                }
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void checker_catches_a_database_that_takes_every_exclusion_for_a_crash() {
        assertCaught("Exclusive", Fault.PARTITION, (machine, context) -> new ForwardingMachine(machine) {
            private Optional<View> last = Optional.empty();

            @Override
            public void viewChanged(View view) {
                super.viewChanged(view);
                last.stream()
                        .flatMap(before -> before.members().stream())
                        .filter(member -> !view.contains(member.id()))
                        // 25 is the kind of entry that waives the delays of a member.
                        .forEach(member -> context.submitUntilOrdered(
                                new ByteWriter().putByte(25).putId(member.id()).buffer()));
                last = Optional.of(view);
            }
        });
    }

    @Test
    void checker_catches_a_database_that_does_not_announce_its_leave() {
        assertCaught("Prompt", Fault.LEAVE_WHILE_EXCLUDED, (machine, context) -> new ForwardingMachine(machine) {
            @Override
            public CompletableFuture<?> prepareToLeave() {
                return CompletableFuture.completedFuture(null);
            }
        });
    }

    private static void assertCaught(
            String rule, Fault fault, BiFunction<StateMachine, StateMachineContext, StateMachine> flaw) {
        ModelFactory flawed = new WrappedFactory(new DatabaseFactory()) {
            @Override
            public Model create(Settings settings, Group group) {
                Model model = wrapped.create(settings, group);
                return withMachine(model, context -> flaw.apply(model.machine(context), context));
            }
        };
        try (Run run = new Run("ring", flawed, 1)) {
            String found =
                    assertThrows(AssertionError.class, () -> run.inject(fault)).getMessage();
            assertTrue(found.startsWith(rule), found);
        }
    }

    /** A group of three, whose members compete for one lock. */
    private static final class Run implements AutoCloseable {
        private final String stack;
        private final SimSite site;
        private final List<SimMachine> machines;
        private final GroupSettings settings;
        private final LockClients clients;
        private final SeededRandom random;
        private Optional<String> holder = Optional.empty();

        Run(String stack, ModelFactory database, long seed) {
            this.stack = stack;
            this.site = new SimSite(seed, List.of(new RingFactory(), new QuorumFactory()), List.of(database));
            this.machines = Stream.of("a", "b", "c").map(site::machine).toList();
            this.clients = new LockClients(site.clock());
            this.random = new SeededRandom(seed);
            GroupSettings inMemory = GroupSettings.named("locks")
                    .protocol(stack.equals("ring") ? "ring" : "quorum")
                    .seeds(machines.stream().map(SimMachine::address).toArray(String[]::new));
            this.settings = stack.equals("durable") ? inMemory.with("quorum.storage", "durable") : inMemory;
        }

        void inject(Fault fault) {
            SimMachine victim = freshHolder();
            long token = clients.grantedToken();
            long limitMillis = hit(fault, victim);
            await("Prompt: the next grant after " + fault, limitMillis, () -> clients.grantedToken() > token);
            victim.resume();
        }

        /** Waits for a complete group, and for the start of a turn, so that the holder has most of its work ahead. */
        private SimMachine freshHolder() {
            startAll();
            long token = clients.grantedToken();
            await("a new holder", AWAIT_MILLIS, () -> clients.grantedToken() > token && holder.isPresent());
            pass(random.between(500, 1_000));
            return site.machine(holder.orElseThrow());
        }

        /** Injects a fault. Returns the time within which the lock must pass on from now. */
        private long hit(Fault fault, SimMachine victim) {
            switch (fault) {
                case PAUSE -> {
                    pause(victim, random.between(1_600, 10_000));
                    victim.resume();
                    return LockClients.WORK_MILLIS + REJOIN_MILLIS;
                }
                case PARTITION -> {
                    machines.stream().filter(other -> other != victim).forEach(other -> site.cut(victim, other));
                    pass(random.between(3_000, 10_000));
                    site.heal();
                    return LockClients.WORK_MILLIS + REJOIN_MILLIS;
                }
                case LONG_PAUSE -> {
                    pause(victim, LockClients.DELAY_MILLIS);
                    return EXCLUSION_MILLIS;
                }
                case KILL -> victim.kill(false);
                case LEAVE -> stop(List.of(victim));
                case KILL_WHILE_EXCLUDED -> {
                    pause(victim, EXCLUSION_MILLIS);
                    victim.kill(false);
                }
                case KILL_AFTER_REJOIN -> {
                    pause(victim, EXCLUSION_MILLIS);
                    victim.resume();
                    startAll();
                    victim.kill(false);
                }
                case LEAVE_WHILE_EXCLUDED -> {
                    pause(victim, EXCLUSION_MILLIS);
                    victim.resume();
                    stop(List.of(victim));
                }
                case POWER_LOSS_AND_RESTART -> {
                    victim.kill(true);
                    pass(EXCLUSION_MILLIS);
                    startAll();
                }
                case STOP_AND_START_ALL -> {
                    stop(machines);
                    startAll();
                }
            }
            return PROMPT_MILLIS;
        }

        private void pause(SimMachine machine, long millis) {
            machine.pause(AWAIT_MILLIS);
            pass(millis);
        }

        private void stop(List<SimMachine> stopped) {
            stopped.forEach(SimMachine::stop);
            await("the stop", AWAIT_MILLIS, () -> stopped.stream().noneMatch(SimMachine::runs));
        }

        private void startAll() {
            machines.forEach(machine -> machine.start(settings));
            await("one view", AWAIT_MILLIS, () -> machines.stream().allMatch(this::seesAll));
        }

        private boolean seesAll(SimMachine machine) {
            Group group = machine.group().orElseThrow();
            return group.state() == Group.State.ACTIVE
                    && machines.stream()
                            .allMatch(other -> group.view()
                                    .contains(other.group().orElseThrow().self()));
        }

        private void await(String what, long limitMillis, BooleanSupplier isSo) {
            for (long millis = 0; !isSo.getAsBoolean(); millis += STEP_MILLIS) {
                if (millis >= limitMillis) {
                    throw new AssertionError(what + " took more than " + limitMillis + " ms on " + stack
                            + OperatorRun.describe(machines));
                }
                pass(STEP_MILLIS);
            }
        }

        private void pass(long millis) {
            for (long left = millis; left > 0; left -= STEP_MILLIS) {
                site.clock().runUntil(site.clock().nowNanos() + Math.min(left, STEP_MILLIS) * MILLI);
                holder = clients.step(machines);
            }
        }

        @Override
        public void close() {
            site.close();
        }
    }
}
