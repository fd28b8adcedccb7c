package org.consort.host.base.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AccessController;
import java.security.PrivilegedAction;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consort.Registration;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * The environment of a real node, which uses the JVM's threads, clock, random numbers and file system. Its threads are
 * daemon threads, so a node does not keep a process alive.
 */
public final class JvmEnvironment implements Environment, AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(JvmEnvironment.class);

    private static final long KEEP_ALIVE_SECONDS = 5;

    private final JvmPauses pauses = new JvmPauses();
    private final SecureRandom random = new SecureRandom();
    private final String nodeName;
    private final DataDirectory dataDirectory;
    private final boolean keepsFiles;
    private final CrashReporter crashReporter;
    private final Timers alarms;
    private final Map<String, List<?>> suspendedGroups;

    /**
     * The thread pool of each role. Roles do not share threads, because a late interrupt that was meant for a callback
     * would close the file channel of a log.
     */
    private final Map<String, ThreadPoolExecutor> threadsByRole = new ConcurrentHashMap<>();
    /**
     * The latest disk of each group, so that this environment can close it if the group does not end in time to do so.
     */
    private final Map<String, JvmDisk> disks = new ConcurrentHashMap<>();

    private final Set<SerialExecutor> executors = Collections.newSetFromMap(new WeakHashMap<>());

    private Optional<Path> defaultDirectory = Optional.empty();

    /** The environment in the default directory, once a group needs it. */
    private volatile Optional<JvmEnvironment> exposed = Optional.empty();

    /**
     * Creates an environment that stores its files in the given directory.
     *
     * @param keepsFiles false if the directory is only a temporary one
     */
    public JvmEnvironment(String nodeName, Path dataDirectory, boolean keepsFiles) {
        this(nodeName, dataDirectory, keepsFiles, JvmCrashReporter.INSTANCE);
    }

    /** Creates an environment for a container, which provides the {@link #suspendedGroups}. */
    public JvmEnvironment(String nodeName, Path dataDirectory, Map<String, List<?>> suspendedGroups) {
        this(nodeName, dataDirectory, true, JvmCrashReporter.INSTANCE, suspendedGroups);
    }

    /**
     * Creates an environment with its own crash reporter, for a node that can crash while its JVM keeps running, as in
     * a test.
     */
    public JvmEnvironment(String nodeName, Path dataDirectory, boolean keepsFiles, CrashReporter crashReporter) {
        this(nodeName, dataDirectory, keepsFiles, crashReporter, new ConcurrentHashMap<>());
    }

    private JvmEnvironment(
            String nodeName,
            Path dataDirectory,
            boolean keepsFiles,
            CrashReporter crashReporter,
            Map<String, List<?>> suspendedGroups) {
        this.nodeName = nodeName;
        this.suspendedGroups = suspendedGroups;
        this.crashReporter = crashReporter;
        this.dataDirectory = new DataDirectory(dataDirectory);
        this.dataDirectory.deleteStaleTempDirectories();
        this.keepsFiles = keepsFiles;
        this.alarms = new Timers("consort-" + nodeName + "-alarms");
        crashReporter.nodeOpened();
    }

    @Override
    public TaskExecutor executor(String group, String role) {
        Executor threads = threadsByRole.computeIfAbsent(role, unused -> newPool());
        SerialExecutor executor = new SerialExecutor("consort-" + group + "-" + role, task -> start(task, threads));
        synchronized (executors) {
            executors.add(executor);
        }
        return executor;
    }

    @Override
    public void resumeTasks() {
        List<SerialExecutor> all;
        synchronized (executors) {
            all = new ArrayList<>(executors);
        }
        all.forEach(SerialExecutor::resume);
        // The JDK replaces the thread behind the timeouts of all futures only when it gets a new task.
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(() -> {});
    }

    private void start(Runnable task, Executor threads) {
        try {
            threads.execute(task);
        } catch (OutOfMemoryError e) {
            after(TimeUnit.SECONDS.toNanos(1), () -> start(task, threads));
            LOG.warn(
                    "CONSORT-H124 a thread can't be started, and its tasks wait for a second; check the process limits: {}",
                    e.toString());
        }
    }

    /**
     * Creates a thread that inherits nothing from the calling thread. Any caller can cause a pool to start a thread,
     * which would otherwise leak the class loaders on that caller's stack.
     */
    // AccessController is needed because up to Java 23, a new thread inherits the access control context of its
    // creator.
    @SuppressWarnings("removal")
    private static Thread detachedThread(Runnable task) {
        Thread thread = AccessController.doPrivileged(
                (PrivilegedAction<Thread>) () -> new Thread(null, task, "consort-pooled", 0, false));
        thread.setDaemon(true);
        return thread;
    }

    private static ThreadPoolExecutor newPool() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                KEEP_ALIVE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                JvmEnvironment::detachedThread);
    }

    @Override
    public TaskExecutor pool(String name, int threads) {
        return new WorkerPool(name, threads, check -> after(WorkerPool.STALL_NANOS, check));
    }

    @Override
    public Map<String, List<?>> suspendedGroups() {
        return suspendedGroups;
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public boolean mayBlockCallers() {
        return true;
    }

    @Override
    public Registration after(long delayNanos, Runnable task) {
        return alarms.after(delayNanos, task);
    }

    @Override
    public Registration watch(long periodNanos, Runnable check) {
        return alarms.every(periodNanos, check);
    }

    @Override
    public void runWhenIdle(Runnable task) {
        Daemons.start(task, "consort-idle");
    }

    @Override
    public void await(CompletableFuture<?> future, long limitNanos) {
        // Ignores interrupts, because a node that is closed on an interrupted thread should still leave its groups
        // gracefully.
        Blocking.awaitUninterruptibly(future, limitNanos);
    }

    @Override
    public long collectionNanos() {
        return pauses.collectionNanos();
    }

    @Override
    public long processorNanos() {
        return pauses.processorNanos();
    }

    @Override
    public long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public long wallClockMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public List<String> addressesOf(String host, String port) throws IOException {
        return resolve(host, port);
    }

    /** Resolves a host name like {@link #addressesOf}. It is static so that tools can use it without running a node. */
    public static List<String> resolve(String host, String port) throws IOException {
        return DnsLookup.ofSystem().addressesOf(host).stream()
                .map(ip -> (ip.indexOf(':') < 0 ? ip : "[" + ip + "]") + ":" + port)
                .toList();
    }

    @Override
    public Disk disk(String group) {
        Path directory = dataDirectory.path().resolve("log-" + group);
        JvmDisk disk = keepsFiles ? JvmDisk.owning(directory) : new JvmDisk(directory);
        disks.put(group, disk);
        return disk;
    }

    /** Sets the directory of {@link #forExposedGroup}, for an environment that keeps no files. */
    public synchronized void setDefaultDirectory(Path directory) {
        defaultDirectory = Optional.of(directory);
    }

    @Override
    public synchronized Environment forExposedGroup() {
        if (!keepsFiles && defaultDirectory.isEmpty()) {
            return this;
        }
        Path directory = defaultDirectory.orElse(dataDirectory.path());
        try {
            PrivateDirectory.create(directory);
            if (!Files.isWritable(directory)) {
                throw new AccessDeniedException(directory.toString());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "other machines can reach this node, so it must remember its group, but it can't write to "
                            + directory.toAbsolutePath() + " (" + e
                            + "): set NodeSettings.data or consort.data to a directory that it can write to",
                    e);
        }
        if (!keepsFiles && exposed.isEmpty()) {
            LOG.info("node={} data={}", nodeName, directory);
            exposed = Optional.of(new JvmEnvironment(nodeName, directory, true, crashReporter));
        }
        return exposed.orElse(this);
    }

    @Override
    public boolean keepsFiles() {
        return keepsFiles;
    }

    @Override
    public DataDirectory dataDirectory() {
        return dataDirectory;
    }

    @Override
    public CrashReporter crashReporter() {
        return crashReporter;
    }

    @Override
    public void close() {
        if (alarms.isClosed()) {
            return;
        }
        alarms.closeNow();
        // The pools are not shut down, because a group that ends late still has futures to complete. Their idle threads
        // end at once instead.
        threadsByRole.values().forEach(threads -> threads.setKeepAliveTime(0, TimeUnit.SECONDS));
        crashReporter.nodeClosed();
        disks.values().forEach(JvmDisk::close);
        exposed.ifPresent(JvmEnvironment::close);
    }
}
