package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.base.runtime.Disk;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A simulated operator who stops a whole group in memory and starts it again, several times and in random order. In
 * between, disks fill up, the network is partitioned, and processes are killed. {@link StopRules} checks the result.
 */
final class StopRun {
    private static final Logger LOG = LoggerFactory.getLogger(StopRun.class);
    private static final int ROUNDS = 3;
    private static final long STEP_MILLIS = 10;
    private static final long HEAL_MILLIS = 30_000;

    /** A bug that the rules have to catch. */
    enum Flaw {
        NONE,
        /** The files of a saved state are still there after the group has resumed, as if they were not deleted. */
        USED_TWICE,
        /** A stop leaves no files. */
        NOT_SAVED
    }

    private final SeededRandom random;
    private final SimSite site;
    private final VirtualClock clock;
    private final StopRules rules;
    private final Flaw flaw;
    private final String protocol;
    private final List<SimMachine> machines = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private final Map<SimMachine, Map<String, byte[]>> savedAtStart = new HashMap<>();
    private boolean mayKill;
    private long faultsEndNanos;
    private long lastStartNanos;

    private StopRun(long seed, SimSite site, Flaw flaw) {
        this.random = new SeededRandom(seed ^ 0x5709);
        this.site = site;
        this.clock = site.clock();
        this.rules = new StopRules(clock);
        this.flaw = flaw;
        this.protocol = seed % 2 == 0 ? "ring" : "quorum";
    }

    /** Runs one schedule, and returns {@link StopRules#counts}. */
    static Map<String, Integer> run(long seed, Flaw flaw) {
        try (SimSite site =
                new SimSite(seed, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()))) {
            StopRun run = new StopRun(seed, site, flaw);
            try {
                run.work();
                return run.rules.counts;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ": " + e.getMessage() + "\n  " + String.join("\n  ", run.story)
                                + OperatorRun.describe(run.machines),
                        e);
            }
        }
    }

    private void work() {
        for (int i = random.pick(List.of(1, 2, 2, 3, 3, 3, 4, 5)); i > 0; i--) {
            machines.add(site.machine("n" + machines.size()));
        }
        tell(machines.size() + " nodes, " + protocol);
        machines.forEach(this::start);
        healAndCheck();
        for (int round = 0; round < ROUNDS; round++) {
            mayKill = random.chance(0.5);
            stopAll();
            startAll();
            if (random.chance(0.4)) {
                // The next stop meets nodes that are still reading, resuming or joining.
                pass(random.between(0, 600));
                stopAll();
                startAll();
            }
            healAndCheck();
        }
    }

    private void stopAll() {
        maybeInjectFaults();
        inRandomOrder(this::end);
        await("all processes end", () -> machines.stream().noneMatch(SimMachine::runs));
        if (flaw == Flaw.NOT_SAVED) {
            machines.forEach(SimMachine::moveLogAway);
        }
    }

    private void startAll() {
        maybeInjectFaults();
        inRandomOrder(machine -> {
            start(machine);
            if (random.chance(0.15)) {
                pass(random.between(0, 500));
                end(machine);
                await(machine.name() + " ends", () -> !machine.runs());
                start(machine);
            }
        });
    }

    private void inRandomOrder(Consumer<SimMachine> action) {
        long longestGapMillis = random.pick(List.of(0L, 20L, 1_000L));
        List<SimMachine> left = new ArrayList<>(machines);
        while (!left.isEmpty()) {
            action.accept(left.remove(random.below(left.size())));
            pass(random.between(0, longestGapMillis));
        }
    }

    private void start(SimMachine machine) {
        tell(machine.name() + " starts");
        if (flaw == Flaw.USED_TWICE) {
            savedAtStart.put(machine, savedFiles(machine.disk()));
        }
        lastStartNanos = clock.nowNanos();
        machine.start(settings());
    }

    /** Stops a process. In a round with crashes, it may be killed instead, or while it stops. */
    private void end(SimMachine machine) {
        boolean isKilled = mayKill && random.chance(0.4);
        if (!isKilled || random.chance(0.3)) {
            tell(machine.name() + " stops");
            machine.stop();
            pass(isKilled ? random.between(0, 30) : 0);
        }
        if (isKilled) {
            boolean losesPower = random.chance(0.5);
            tell(machine.name() + (losesPower ? " loses power" : " is killed"));
            rules.killed();
            machine.kill(losesPower);
            if (flaw == Flaw.USED_TWICE) {
                machine.fillDisk(false);
                savedAtStart.get(machine).forEach((name, bytes) -> put(machine.disk(), name, bytes));
            }
        }
    }

    private void maybeInjectFaults() {
        if (random.chance(0.25)) {
            SimMachine machine = random.pick(machines);
            List<Runnable> repairs = machines.stream()
                    .filter(other -> other != machine)
                    .map(other -> site.cut(machine, other))
                    .toList();
            endLater(machine.name() + " is cut off", () -> repairs.forEach(Runnable::run));
            pass(random.between(0, 1_000));
        }
        if (random.chance(0.25)) {
            List<SimMachine> full = random.chance(0.3) ? machines : List.of(random.pick(machines));
            full.forEach(machine -> machine.fillDisk(true));
            endLater(
                    "full disks at " + full.stream().map(SimMachine::name).toList(),
                    () -> full.forEach(machine -> machine.fillDisk(false)));
        }
        if (random.chance(0.15)) {
            SimMachine machine = random.pick(machines);
            machine.slowDisk(random.between(20, 200));
            endLater("slow disk at " + machine.name(), () -> machine.slowDisk(0));
        }
    }

    private void endLater(String fault, Runnable repair) {
        long millis = random.between(1, 4_000);
        tell(fault + " for " + millis + " ms");
        faultsEndNanos = Math.max(faultsEndNanos, clock.nowNanos() + millis * VirtualClock.MILLI);
        clock.after(millis * VirtualClock.MILLI, repair);
    }

    private GroupSettings settings() {
        GroupSettings settings = GroupSettings.named("orders")
                .protocol(protocol)
                .seeds(machines.stream().map(SimMachine::address).toArray(String[]::new))
                .with("suspicion.timeout.ms", "250")
                .with("heartbeat.ms", "40")
                .with("join.retry.ms", "40")
                .with("bootstrap.delay.ms", "200")
                .with("damping.ms", "50");
        return protocol.equals("quorum") ? settings.with("quorum.election.timeout.ms", "150") : settings;
    }

    private void healAndCheck() {
        pass((faultsEndNanos - clock.nowNanos()) / VirtualClock.MILLI + 1);
        await("one group", () -> {
            if (machines.stream().anyMatch(RescueFiles::awaitsOperator)
                    && !RescueFiles.of(machines).isEmpty()) {
                tell("the rescue files are dismissed");
                rules.needsOperator("rescue files dismissed");
                RescueFiles.of(machines).forEach(RescueFiles::delete);
            }
            startOverIfForgotten();
            return isTogether();
        });
        Set<String> promised = rules.acknowledged();
        pass(300);
        await("one group", this::isTogether);
        rules.checkKept(machines, promised);
        for (var file : RescueFiles.of(machines)) {
            rules.count("rescue files beside a running group");
            RescueFiles.delete(file);
        }
    }

    /**
     * Follows "Starting over with an empty group", if crashes have destroyed the state, and a full disk has destroyed
     * the first seed's record of the members.
     */
    private void startOverIfForgotten() {
        SimMachine first = machines.get(0);
        if (clock.nowNanos() > Math.max(faultsEndNanos, lastStartNanos) + 5_000 * VirtualClock.MILLI
                && first.group().orElseThrow().stateDetail().contains("CONSORT-H410")) {
            tell("starting over");
            rules.needsOperator("starts over");
            first.kill(false);
            first.start(settings().with("bootstrap", "always"));
        }
    }

    private boolean isTogether() {
        return machines.stream()
                .allMatch(machine -> machine.group()
                        .filter(group -> group.state() == Group.State.ACTIVE
                                && group.view().size() == machines.size())
                        .isPresent());
    }

    private void await(String what, BooleanSupplier isSo) {
        long limitNanos = Math.max(clock.nowNanos(), faultsEndNanos) + HEAL_MILLIS * VirtualClock.MILLI;
        while (!isSo.getAsBoolean()) {
            if (clock.nowNanos() > limitNanos) {
                throw new AssertionError("Heals: waited in vain for: " + what);
            }
            pass(STEP_MILLIS);
        }
    }

    private void pass(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            clock.runUntil(clock.nowNanos() + Math.min(left, STEP_MILLIS) * VirtualClock.MILLI);
            machines.forEach(rules::step);
            if (clock.isExhausted()) {
                throw new AssertionError("too many steps, probably a livelock");
            }
        }
    }

    private void tell(String what) {
        story.add(clock.nowNanos() / VirtualClock.MILLI + " ms: " + what);
        LOG.info("{}", story.get(story.size() - 1));
    }

    /** Returns the content of the files of the saved states on a disk, by name. */
    static Map<String, byte[]> savedFiles(Disk disk) {
        Map<String, byte[]> files = new TreeMap<>();
        try {
            for (String name : disk.names()) {
                if (name.startsWith("saved-")) {
                    try (InputStream in = disk.open(name)) {
                        files.put(name, in.readAllBytes());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    /** Writes a file, unless the disk is full. */
    static void put(Disk disk, String name, byte[] content) {
        try {
            disk.delete(name);
            try (Disk.Appender file = disk.create(name)) {
                file.write(ByteBuffer.wrap(content));
                file.force();
            }
            disk.forceNames();
        } catch (IOException isFull) {
            LOG.info("{} is not written", name, isFull);
        }
    }
}
