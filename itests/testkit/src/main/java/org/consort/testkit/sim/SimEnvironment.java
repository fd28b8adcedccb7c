package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.consort.Registration;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;

/** The environment of a simulated process: simulated threads, virtual time, seeded randomness. */
final class SimEnvironment implements Environment {

    private static final long EPOCH_MILLIS = 1_800_000_000_000L;
    private static final long POLL_NANOS = 20 * VirtualClock.MILLI;
    private static final long LAG_NANOS = VirtualClock.MILLI;

    private final SimProcess process;
    private final DataDirectory directory;
    private final SimDisk disk;
    private final SeededRandom random;
    private final long heapBytes;
    private final List<SimThread> callbackThreads = new ArrayList<>();

    SimEnvironment(SimProcess process, SimDisk disk, long heapBytes) {
        this.heapBytes = heapBytes;
        this.process = process;
        this.disk = disk;
        this.directory = new DataDirectory(disk.directory(), disk::freeBytes);
        this.random = process.context().random.split();
    }

    @Override
    public TaskExecutor executor(String group, String role) {
        String name = "consort-" + group + "-" + role;
        return pool(name, 1);
    }

    @Override
    public TaskExecutor pool(String name, int threads) {
        List<SimThread> simThreads = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            simThreads.add(process.simThread(() -> {}));
        }
        if (name.endsWith("-callbacks")) {
            callbackThreads.addAll(simThreads);
        }
        return new SimExecutor(simThreads, name.endsWith("-storage"));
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
        // Nothing can block within an event; the simulation lets virtual time pass instead.
    }

    @Override
    public Map<String, List<?>> suspendedGroups() {
        return process.suspendedGroups;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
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
        return true;
    }

    @Override
    public DataDirectory dataDirectory() {
        try {
            // Creating a directory that exists costs an exception.
            if (!Files.exists(directory.path())) {
                Files.createDirectories(directory.path());
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An executor that takes its time before each task. One thread keeps the order of tasks, several don't. */
    private final class SimExecutor implements TaskExecutor {
        private final List<SimThread> simThreads;
        private final boolean storage;
        private final Queue<Runnable> due = new ArrayDeque<>();
        private long freeAt;
        private boolean closed;

        SimExecutor(List<SimThread> simThreads, boolean storage) {
            this.simThreads = simThreads;
            this.storage = storage;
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

        /** A task that waits for the disk holds up those behind it. */
        private void runDue(SimThread simThread, long waitedNanos) {
            while (!due.isEmpty() && process.runs()) {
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
