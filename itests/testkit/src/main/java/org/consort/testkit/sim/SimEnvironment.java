package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.consort.Registration;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.Invariants;

/** The environment of a simulated process: simulated threads, virtual time, seeded randomness. */
final class SimEnvironment implements Environment {

    private static final long EPOCH_MILLIS = 1_800_000_000_000L;
    private static final long POLL_NANOS = 20 * VirtualClock.MILLI;
    private static final long LAG_NANOS = VirtualClock.MILLI;

    private final SimProcess process;
    private final DataDirectory directory;
    private final SimDisk disk;
    private final SeededRandom random;
    private final SimJvm.Options options;
    private final List<SimThread> callbackThreads = new ArrayList<>();

    /** The executor roles that a test has suspended, each with the actions to run when the role is released. */
    private final Map<String, List<Runnable>> held = new HashMap<>();

    private boolean mayBlock;

    SimEnvironment(SimProcess process, SimDisk disk, long heapBytes) {
        this(process, disk, new SimJvm.Options(heapBytes, true));
    }

    SimEnvironment(SimProcess process, SimDisk disk, SimJvm.Options options) {
        this.options = options;
        this.process = process;
        this.disk = disk;
        this.directory = new DataDirectory(disk.directory(), disk::freeBytes);
        this.random = process.context().random.split();
    }

    @Override
    public TaskExecutor executor(String group, String role) {
        return newExecutor(role, 1);
    }

    @Override
    public TaskExecutor pool(String name, int threads) {
        return newExecutor(name, threads);
    }

    private TaskExecutor newExecutor(String role, int threads) {
        List<SimThread> simThreads = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            simThreads.add(process.simThread(() -> {}));
        }
        if (role.equals("callbacks")) {
            callbackThreads.addAll(simThreads);
        }
        return new SimExecutor(simThreads, role);
    }

    void hold(String role) {
        held.putIfAbsent(role, new ArrayList<>());
    }

    void release(String role) {
        Objects.requireNonNull(held.remove(role), "the role is not held").forEach(Runnable::run);
    }

    void setMayBlock(boolean now) {
        mayBlock = now;
    }

    @Override
    public boolean mayBlock() {
        return mayBlock;
    }

    void blockCallbacks(long nanos) {
        callbackThreads.forEach(thread -> thread.pause(nanos));
    }

    @Override
    public Registration after(long delayNanos, Runnable task) {
        SimThread simThread = process.simThread(() -> {});
        simThread.postAfter(delayNanos, task);
        return simThread::kill;
    }

    @Override
    public void await(CompletableFuture<?> future, long limitNanos) {
        // A simulated task cannot block. Within a task, return at once; virtual time passes after the task has ended.
        VirtualClock clock = process.context().clock;
        if (!clock.isInTask()) {
            clock.runUntil(clock.nowNanos() + limitNanos, future::isDone);
        }
    }

    @Override
    public Map<String, List<?>> suspendedGroups() {
        return process.suspendedGroups;
    }

    @Override
    public void watch(Invariants member) {
        process.invariants.watch(member);
    }

    @Override
    public long heapBytes() {
        return options.heapBytes();
    }

    @Override
    public long random() {
        return random.any();
    }

    @Override
    public long nanoTime() {
        return process.nowNanos();
    }

    @Override
    public long wallClockMillis() {
        return EPOCH_MILLIS
                + process.nowNanos() / VirtualClock.MILLI
                - process.context().behindMillis(process.name());
    }

    @Override
    public List<String> addressesOf(String host, String port) throws UnknownHostException {
        return process.context().nameServer.apply(process.name()).orElseThrow(() -> new UnknownHostException(host));
    }

    @Override
    public Disk disk(String group) {
        return disk;
    }

    @Override
    public CrashReporter crashReporter() {
        return process.reporter();
    }

    @Override
    public boolean keepsFiles() {
        return options.keepsFiles();
    }

    @Override
    public DataDirectory dataDirectory() {
        try {
            // Check first, because creating a directory that already exists throws an exception internally, which is
            // slow.
            if (!Files.exists(directory.path())) {
                Files.createDirectories(directory.path());
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * An executor that delays each task by a random time. With one thread, tasks run in order; with several threads,
     * they may be reordered.
     */
    private final class SimExecutor implements TaskExecutor {
        private final List<SimThread> simThreads;
        private final String role;
        private final boolean storage;
        private final Queue<Runnable> due = new ArrayDeque<>();
        private long freeAt;
        private boolean closed;

        SimExecutor(List<SimThread> simThreads, String role) {
            this.simThreads = simThreads;
            this.role = role;
            this.storage = role.equals("storage");
        }

        @Override
        public boolean offer(Runnable task) {
            if (closed) {
                return false;
            }
            long work = storage ? disk.latencyNanos() : 0;
            long at = process.context().clock.nowNanos() + work + random.between(0, LAG_NANOS);
            freeAt = simThreads.size() == 1 ? Math.max(freeAt, at) : at;
            SimThread simThread = random.pick(simThreads);
            process.context().clock.at(freeAt, () -> {
                due.add(task);
                if (due.size() == 1) {
                    runDue(simThread, 0);
                }
            });
            return true;
        }

        /**
         * Starts the tasks that are due, in order. A task that is waiting for the disk also delays the tasks queued
         * after it.
         */
        private void runDue(SimThread simThread, long waitedNanos) {
            while (!due.isEmpty() && process.runs()) {
                List<Runnable> onRelease = held.get(role);
                if (onRelease != null) {
                    onRelease.add(() -> runDue(simThread, waitedNanos));
                    return;
                }
                boolean isSnapshot = due.element().getClass().getName().contains(".LogCompactor");
                if ((storage || isSnapshot) && !disk.completes(isSnapshot, waitedNanos)) {
                    process.context().clock.after(POLL_NANOS, () -> runDue(simThread, waitedNanos + POLL_NANOS));
                    return;
                }
                simThread.post(due.remove());
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
