package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.OfflineModel;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.backup.SavedState;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

/**
 * Both sides of a partition write. Afterwards, each acknowledged write is served, or is in a rescue file that
 * {@code consort log export} can read.
 */
class RescueFileTest {
    private static final long HEALED_MILLIS = 1_000;

    @FixedSeeds(20)
    void writes_of_the_side_that_yields_can_be_exported_from_its_rescue_file(Seeds.Chunk seeds) {
        seeds.forEach(seed -> run(seed, new SeededRandom(seed).between(1, 200)));
    }

    @Test
    void member_abandons_its_timeline_only_after_its_models_bundle_has_been_replaced() {
        run(1, 900);
    }

    @Test
    void a_member_that_fails_before_its_first_durable_snapshot_writes_a_rescue_file() {
        FailingDatabase database = new FailingDatabase();
        try (SimSite site = new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(database))) {
            List<SimMachine> machines =
                    Stream.of("a", "b", "c").map(site::machine).toList();
            GroupSettings settings = GroupSettings.named("orders")
                    .seeds(machines.stream().map(SimMachine::address).toArray(String[]::new));
            machines.forEach(machine -> machine.start(settings));
            LongConsumer pass = millis -> site.clock().runUntil(site.clock().nowNanos() + millis * VirtualClock.MILLI);
            pass.accept(3_000);
            Group a = machines.get(0).group().orElseThrow();
            Group c = machines.get(2).group().orElseThrow();

            machines.get(2).slowDisk(200);
            machines.get(0)
                    .execute(() ->
                            a.admin().changeStack(ProtocolStack.of("quorum").with("storage", "durable")));
            for (int i = 0; i < 1_000 && c.stack().protocol().equals("ring"); i++) {
                pass.accept(10);
            }
            assertEquals("quorum", c.stack().protocol());
            database.failingNode = "c";
            machines.get(0).execute(() -> a.get(Database.class).create("stock"));
            pass.accept(10_000);

            assertEquals(1, c.status().rescueFiles().size(), c::stateDetail);
        }
    }

    /** A database that throws an exception when it applies an entry at one node. */
    private static final class FailingDatabase extends WrappedFactory {
        String failingNode = "";

        FailingDatabase() {
            super(new DatabaseFactory());
        }

        @Override
        public Model create(Settings settings, Group group) {
            Model model = wrapped.create(settings, group);
            return withMachine(model, context -> new ForwardingMachine(model.machine(context)) {
                @Override
                public ByteBuffer apply(Entry entry) {
                    if (group.self().name().equals(failingNode)) {
                        throw new IllegalStateException("planted");
                    }
                    return super.apply(entry);
                }
            });
        }
    }

    private static void run(long seed, long updateMillis) {
        Schedule schedule = Schedule.quiet(seed, 3)
                .policy(View.Policy.LAST_SURVIVOR)
                .load(new Schedule.Load(2_000, 100_000, 100, 1))
                .faults(
                        Schedule.at(100, new Fault.Split(Set.of("c"), HEALED_MILLIS - 100)),
                        Schedule.at(HEALED_MILLIS - 100, new Fault.Replace("c", Fault.Part.MODEL, updateMillis)));
        Writers writers = new Writers(HEALED_MILLIS - 100 + updateMillis);
        ClusterSim.Plan plan = new ClusterSim.Plan(new RingFactory(), List.of(new DatabaseFactory()), Map.of());

        ClusterSim.runOnce(plan, schedule, Trace.none(), writers).orThrow("RescueFileTest, seed " + seed);

        Set<String> lost = new TreeSet<>(writers.acknowledged);
        lost.removeAll(writers.databases.get("a").tables().keySet());
        assertFalse(lost.isEmpty(), "no side has yielded, seed " + seed);
        lost.removeAll(writers.rescued);
        assertEquals(Set.of(), lost, "seed " + seed);
        assertFalse(writers.yieldedDuringUpdate, "the file lacks the last entries of a model, seed " + seed);
    }

    /** Simulated clients that write continuously. Each write creates a table. */
    private static final class Writers implements Application, GroupListener {
        final Map<String, Database> databases = new TreeMap<>();
        final Set<String> acknowledged = new TreeSet<>();
        final Set<String> rescued = new TreeSet<>();

        private final long updatedMillis;
        private boolean isUpdated;
        boolean yieldedDuringUpdate;

        Writers(long updatedMillis) {
            this.updatedMillis = updatedMillis;
        }

        @Override
        public void bootstrapped(VirtualClock clock) {
            clock.after(updatedMillis * VirtualClock.MILLI, () -> isUpdated = true);
        }

        @Override
        public void started(Process process) {
            databases.put(process.name(), process.group().get(Database.class));
            process.group().listen(this);
            write(process, 0);
        }

        private void write(Process process, int number) {
            String name = process.name() + number;
            process.group().get(Database.class).create(name).thenRun(() -> acknowledged.add(name));
            if (number < 50) {
                process.after(40, () -> write(process, number + 1));
            }
        }

        @Override
        public void onDivergence(Path file, long index) {
            yieldedDuringUpdate |= !isUpdated;
            try {
                SavedState saved = BackupFile.read(new ReadOnlyDisk(file.getParent(), bytes -> {}), file.toString());
                rescued.addAll(OfflineModel.load(saved, Database.class).tables().keySet());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
