package org.consort.internal.osgi;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.consort.internal.Daemons;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/**
 * The rule for the configurations of the node, its transports and its groups. Thread-safe.
 *
 * <ul>
 *   <li>A {@linkplain CachedCopy cached copy} is not used if its file has changed.
 *   <li>A version that can't be applied leaves the last good one running. It is tried again until it works, or another
 *       version replaces it.
 *   <li>The reason is published as a {@link ComponentStatus}. It is never thrown, because Declarative Services would
 *       then drop the component.
 * </ul>
 */
public final class ManagedConfiguration implements ComponentStatus, AutoCloseable {

    private static final long MAX_RETRY_SECONDS = 8;

    /** What is configured. */
    public interface Target {
        /**
         * Validates these settings, and then puts them into effect. Calls come one at a time, and may repeat the same
         * settings.
         *
         * @return a notice for the operator, which follows the name of the file
         * @throws PostponedException if it waits for something. Any other exception is reported as an error
         */
        Optional<String> apply(Map<String, String> settings);
    }

    /** A version, and how it related to its file when it arrived. */
    private record Arrival(
            ConfigurationVersion version, Optional<ConfigurationFile> file, long modifiedMillis, boolean wasInFile) {}

    private final BundleContext context;
    private final Target target;
    private final Consumer<Report> log;
    private final Lock lock = new ReentrantLock();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor retries = new ScheduledThreadPoolExecutor(
            1, task -> Daemons.create(task, "consort-configuration"), new ThreadPoolExecutor.DiscardPolicy());
    private final ServiceRegistration<ComponentStatus> status;

    private volatile Arrival latest;
    private boolean isFromFile = true;
    private long updates;
    private Optional<CachedCopy> unconfirmed;
    private Optional<Future<?>> timer = Optional.empty();
    private long retrySeconds = 1;
    private volatile Optional<Report> report;

    /**
     * Publishes the status. Nothing is applied before {@link #apply}.
     *
     * @param properties those with which the component was activated
     * @param log gets each report that differs from the previous one
     */
    public ManagedConfiguration(
            BundleContext context, Map<String, Object> properties, Target target, Consumer<Report> log) {
        this.context = context;
        this.target = target;
        this.log = log;
        latest = arrival(ConfigurationVersion.of(properties));
        unconfirmed = CachedCopy.of(context, latest.version);
        report = Optional.of(describe(Severity.WAITING, "is being applied"));
        retries.setKeepAliveTime(1, TimeUnit.SECONDS);
        retries.allowCoreThreadTimeOut(true);
        retries.setRemoveOnCancelPolicy(true);
        retries.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        status = context.registerService(ComponentStatus.class, this, null);
    }

    /** Applies a new version, on the caller's thread. */
    public void update(Map<String, Object> properties) {
        Arrival next = arrival(ConfigurationVersion.of(properties));
        lock.lock();
        try {
            if (!next.version.settings().equals(latest.version.settings())) {
                isFromFile = next.wasInFile && next.modifiedMillis != latest.modifiedMillis;
                confirm();
                retrySeconds = 1;
            }
            latest = next;
            updates++;
            apply();
        } finally {
            lock.unlock();
        }
    }

    /** Applies the latest version, on the caller's thread. */
    public void apply() {
        lock.lock();
        try {
            if (!retries.isShutdown()) {
                publish(attempt());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Applies the latest version on another thread, because something that it depends on has changed. Does not block.
     */
    public void applySoon() {
        if (isQueued.compareAndSet(false, true)) {
            retries.execute(() -> {
                isQueued.set(false);
                apply();
            });
        }
    }

    /** Whether a restart would find the latest version: its file has it, or there is no file. */
    public boolean isInFile() {
        Arrival last = latest;
        return last.file.map(file -> file.yields(last.version.settings())).orElse(true);
    }

    /** Whether the latest version has a file, and that has no bytes. */
    public boolean isFileEmpty() {
        return latest.file.filter(ConfigurationFile::isEmpty).isPresent();
    }

    /**
     * Whether the latest version is due to a change of its file, and not to a client of Config Admin. Only the target
     * may call this.
     */
    public boolean isFromFile() {
        return isFromFile;
    }

    /** How often {@link #update} was called, also with the same settings. Only the target may call this. */
    public long updates() {
        return updates;
    }

    private Arrival arrival(ConfigurationVersion version) {
        Optional<ConfigurationFile> file = ConfigurationFile.of(context, version);
        return new Arrival(
                version,
                file,
                file.map(ConfigurationFile::modifiedMillis).orElse(0L),
                file.filter(own -> own.yields(version.settings())).isPresent());
    }

    private Optional<Report> attempt() {
        try {
            latest = unconfirmed.map(CachedCopy::current).map(this::arrival).orElse(latest);
            confirm();
            return target.apply(latest.version.settings()).map(notice -> describe(Severity.NOTICE, notice));
        } catch (PostponedException e) {
            return Optional.of(waiting(e));
        } catch (RuntimeException | LinkageError e) {

            return Optional.of(describe(Severity.ERROR, "is not used: " + reason(e)));
        }
    }

    /** The message of an expected failure. Any other is a bug of a module, and keeps its type. */
    private static String reason(Throwable failure) {
        return failure.toString()
                .replaceFirst("^(java\\.\\w+\\.(IllegalArgument|IllegalState|UncheckedIO|IO)Exception: )+", "");
    }

    private void confirm() {
        unconfirmed.ifPresent(CachedCopy::confirm);
        unconfirmed = Optional.empty();
    }

    private Report waiting(PostponedException reason) {
        return describe(Severity.WAITING, "waits for " + reason.getMessage());
    }

    private Report describe(Severity severity, String text) {
        return new Report(severity, latest.version.source() + " " + text);
    }

    private void publish(Optional<Report> next) {
        if (!next.equals(report)) {
            next.ifPresent(log);
            report = next;
        }
        timer.ifPresent(due -> due.cancel(false));
        if (next.isPresent() && next.get().severity() != Severity.NOTICE) {
            timer = Optional.of(retries.schedule(this::applySoon, retrySeconds, TimeUnit.SECONDS));
            retrySeconds = Math.min(retrySeconds + 1, MAX_RETRY_SECONDS);
        } else {
            retrySeconds = 1;
        }
    }

    @Override
    public Optional<Report> report() {
        // File Install only logs that it rejects a file.
        return report.filter(own -> own.severity() != Severity.NOTICE).isEmpty() && latest.wasInFile && !isInFile()
                ? latest.file.map(file -> waiting(file.unread()))
                : report;
    }

    /** Withdraws the status. When this returns, the target is no longer called. */
    @Override
    public void close() {
        retries.shutdown();
        lock.lock();
        try {
            status.unregister();
        } finally {
            lock.unlock();
        }
    }
}
