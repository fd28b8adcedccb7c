package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.machine.MemoryFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/**
 * Four nodes pass barriers under random faults. A restarted process no longer takes part, and the survivors must be
 * notified instead of waiting for it forever.
 */
class BarrierLossTest {

    private static final int PARTIES = 4;
    private static final long FAULTS_MILLIS = 1_200;

    /** The length of a run, which is long enough for a rejoin and the grace period after it. */
    private static final long MILLIS = 11_000;

    @Test
    void barrier_wait_fails_at_every_surviving_party_when_another_party_crashes() {
        int[] survivors = new int[1];
        Seeds.fixed(20).forEach(seed -> {
            Workload workload = new Workload(seed);
            List<Schedule.Timed> faults = new ArrayList<>(List.of(ModelSchedules.faults(seed * 17, FAULTS_MILLIS, 1)));
            faults.add(Schedule.at(FAULTS_MILLIS + 1, new Fault.Crash(RandomSchedules.name(1), seed % 3 > 0, 300)));

            SimResult result = ModelSchedules.run(
                    workload,
                    ModelSchedules.quiet(seed, MILLIS, 500_000).faults(faults.toArray(Schedule.Timed[]::new)));

            result.orThrow("BarrierLossTest, seed " + seed);
            assertEquals(PARTIES, workload.parties.size());
            Set<MemberId> alive = result.history().alive();
            if (workload.parties.keySet().stream().map(Group::self).allMatch(alive::contains)) {
                // All parties are alive, so the simulator has skipped the crash and there is nothing to check.
                return;
            }
            workload.parties.forEach((group, party) -> {
                if (alive.contains(group.self()) && group.state() == Group.State.ACTIVE) {
                    assertTrue(party.isRejected, "seed " + seed + ": " + group.self() + " hangs at step " + party.step);
                    survivors[0]++;
                }
            });
        });
        assertTrue(survivors[0] >= Seeds.scaled(20), survivors[0] + " survivors");
    }

    /** A client that passes barriers until a barrier is rejected because a party has left. */
    private static final class Party {
        int step;
        boolean waits;
        boolean isRejected;

        void act(Group group, boolean namesEachStep) {
            if (waits || isRejected) {
                return;
            }
            waits = true;
            String name = namesEachStep ? "step" + step : "step";
            Outcome.of(group.get(Memory.class).awaitBarrier(name, PARTIES)).thenAccept(outcome -> {
                waits = false;
                step += outcome.isDone() ? 1 : 0;
                isRejected = outcome.isRejected(MemoryError.PARTY_LEFT);
            });
        }
    }

    private static final class Workload extends WrappedFactory {
        final Map<Group, Party> parties = new IdentityHashMap<>();
        private final boolean namesEachStep;

        Workload(long seed) {
            super(new MemoryFactory());
            namesEachStep = seed % 2 == 0;
        }

        @Override
        public Model create(Settings settings, Group group) {
            Model model = wrapped.create(settings, group);
            if (parties.size() < PARTIES) {
                parties.putIfAbsent(group, new Party());
            }
            Party party = parties.get(group);
            return party == null ? model : driven(model, () -> party.act(group, namesEachStep));
        }

        private static Model driven(Model model, Runnable client) {
            return new Model() {
                @Override
                public Object api() {
                    return model.api();
                }

                @Override
                public void attach(ConcurrentMap<String, Object> shared) {
                    model.attach(shared);
                }

                @Override
                public StateMachine machine(StateMachineContext context) {
                    return new ClientDriver(
                            model.machine(context),
                            context,
                            new ClientDriver.Options(20_000_000, 600, client, () -> {}, List::of));
                }
            };
        }
    }
}
