package org.consort.internal.osgi;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.consort.Health.Problem;
import org.consort.Health.Severity;
import org.consort.Registration;
import org.consort.internal.Timers;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;

/**
 * Applies an OSGi configuration to a component, with retries and status reports. The node, its transports, groups and
 * servers all use this class, so their configurations follow the same rules. Thread-safe.
 *
 * <ul>
 *   <li>A {@linkplain CachedCopy cached copy} from the previous run is not used if its file has changed.
 *   <li>A version whose file has a {@linkplain ConfigurationText#mistake mistake} never reaches the component.
 *   <li>If a version of the configuration can't be applied, the last good version stays in effect. The failed version
 *       is retried until it succeeds, or another version replaces it.
 *   <li>The reason for a failure is published as a {@link ProblemSource}. It is never thrown, because Declarative
 *       Services would then drop the component.
 * </ul>
 */
public final class ManagedConfiguration implements ProblemSource, AutoCloseable {

    private static final long MAX_RETRY_SECONDS = 8;

    /** The component to which the configuration is applied. */
    public interface Target {
        /**
         * Validates these settings, and then puts them into effect. Calls are never concurrent, and may repeat the same
         * settings.
         *
         * @return an optional notice for the operator, which is appended to the name of the file
         * @throws PostponedException if the target has to wait for something before it can apply the settings. Any
         *     other exception is reported as an error
         */
        Optional<String> apply(Map<String, String> settings);
    }

    /**
     * A received version of the configuration, with the state of its file at that moment: the modification time,
     * whether the file contained the same settings, and its first mistake.
     */
    private record Arrival(
            ConfigurationVersion version,
            Optional<ConfigurationFile> file,
            long modifiedMillis,
            boolean wasInFile,
            Optional<String> mistake) {

        boolean isInFile() {
            return file.map(own -> own.yields(version.settings())).orElse(true);
        }
    }

    private final BundleContext context;
    private final Target target;
    private final Consumer<Problem> log;
    private final Lock lock = new ReentrantLock();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final Timers retries = new Timers("consort-configuration");
    private final ServiceRegistration<ProblemSource> status;

    /** The version that Config Admin has delivered last. */
    private volatile Arrival received;

    /** The last version without a mistake in its file or, until there is one, the first version. */
    private volatile Arrival latest;

    private boolean isFromFile = true;
    private long updates;
    private Optional<CachedCopy> unconfirmed;
    private Registration timer = () -> {};
    private long retrySeconds = 1;
    private volatile Optional<Problem> report;

    /**
     * Creates an instance and registers it as a status service. Nothing is applied until {@link #apply} is called.
     *
     * @param properties the properties with which the component was activated
     * @param log receives each report that differs from the previous report
     */
    public ManagedConfiguration(
            BundleContext context, Map<String, Object> properties, Target target, Consumer<Problem> log) {
        this.context = context;
        this.target = target;
        this.log = log;
        received = arrival(ConfigurationVersion.of(properties));
        latest = received;
        unconfirmed = CachedCopy.of(context, latest.version);
        report = Optional.of(describe(ProblemCode.CONFIGURATION_PENDING, "is being applied"));
        status = context.registerService(ProblemSource.class, this, null);
    }

    /** Returns a log for reports, in which a configuration that is not used has the code {@code CONSORT-H701}. */
    public static Consumer<Problem> logTo(Logger log) {
        return report -> {
            if (report.isLasting()) {
                log.error("CONSORT-H701 {}", report.message());
            } else {
                log.info("{}", report.message());
            }
        };
    }

    /** Records the properties as the latest version of the configuration, and applies them on the caller's thread. */
    public void update(Map<String, Object> properties) {
        Arrival next = arrival(ConfigurationVersion.of(properties));
        lock.lock();
        try {
            if (!next.version.settings().equals(received.version.settings())) {
                confirm();
                retrySeconds = 1;
            }
            // The timer stays only if the attempt runs out of memory.
            retryAfter(1);
            receive(next);
            apply();
        } finally {
            lock.unlock();
        }
    }

    private void receive(Arrival next) {
        received = next;
        if (next.mistake.isEmpty()) {
            if (!next.version.settings().equals(latest.version.settings())) {
                isFromFile = next.wasInFile && next.modifiedMillis != latest.modifiedMillis;
            }
            latest = next;
            updates++;
        }
    }

    /** Applies the latest version of the configuration to the component, on the caller's thread. */
    public void apply() {
        lock.lock();
        try {
            if (!retries.isClosed()) {
                Optional<Problem> outcome = attempt();
                publish(received.mistake.map(this::refusal).or(() -> outcome));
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
            try {
                retries.after(0, () -> {
                    isQueued.set(false);
                    apply();
                });
            } catch (OutOfMemoryError e) {
                isQueued.set(false);
                throw e;
            }
        }
    }

    /**
     * Returns true if the latest version would survive a restart, because its file contains the same settings or
     * because it has no file.
     */
    public boolean isInFile() {
        return latest.isInFile();
    }

    /** Returns true if the latest version has a file, and that file is empty (zero bytes). */
    public boolean isFileEmpty() {
        return latest.file.filter(ConfigurationFile::isEmpty).isPresent();
    }

    /**
     * Returns true if the latest version resulted from a change of its file, and not from a client of Config Admin.
     * Only the target may call this method.
     */
    public boolean isFromFile() {
        return isFromFile;
    }

    /**
     * Returns the number of updates whose file had no mistake, including those with unchanged settings. Only the target
     * may call this method.
     */
    public long updates() {
        return updates;
    }

    private Arrival arrival(ConfigurationVersion version) {
        Optional<ConfigurationFile> file = ConfigurationFile.of(context, version);
        Optional<ConfigurationText> text = file.flatMap(ConfigurationFile::textIfReadable);
        return new Arrival(
                version,
                file,
                file.map(ConfigurationFile::modifiedMillis).orElse(0L),
                text.filter(own -> own.yields(version.settings())).isPresent(),
                text.flatMap(ConfigurationText::mistake));
    }

    private Optional<Problem> attempt() {
        try {
            unconfirmed.map(CachedCopy::current).map(this::arrival).ifPresent(current -> {
                received = current;
                latest = current;
            });
            confirm();
            if (received.mistake.isPresent()) {
                // File Install delivers no update if a correction leaves the values as they are.
                Optional.of(arrival(received.version))
                        .filter(Arrival::wasInFile)
                        .ifPresent(this::receive);
            }
            return latest.mistake.isPresent()
                    ? Optional.empty()
                    : target.apply(latest.version.settings())
                            .map(notice -> describe(ProblemCode.COMPONENT_LIMITED, notice));
        } catch (PostponedException e) {
            return Optional.of(waiting(e));
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            return Optional.of(describe(ProblemCode.CONFIGURATION_REJECTED, "is not used: " + reason(e)));
        }
    }

    /**
     * Returns the text to report for a failure. The class name is removed from expected exception types. Any other
     * exception indicates a bug in a module, so its class name is kept.
     */
    private static String reason(Throwable failure) {
        return failure.toString()
                .replaceFirst("^(java\\.\\w+\\.(IllegalArgument|IllegalState|UncheckedIO|IO)Exception: )+", "");
    }

    private void confirm() {
        unconfirmed.ifPresent(CachedCopy::confirm);
        unconfirmed = Optional.empty();
    }

    private Problem refusal(String mistake) {
        return describe(ProblemCode.CONFIGURATION_REJECTED, mistake);
    }

    private Problem waiting(PostponedException reason) {
        return describe(ProblemCode.CONFIGURATION_PENDING, "waits for " + reason.getMessage());
    }

    private Problem describe(ProblemCode code, String text) {
        return code.of(latest.version.source(), latest.version.source() + " " + text);
    }

    private void publish(Optional<Problem> next) {
        if (!next.equals(report)) {
            next.ifPresent(log);
            report = next;
        }
        if (next.isPresent() && next.get().severity() != Severity.NOTICE) {
            retryAfter(retrySeconds);
            retrySeconds = Math.min(retrySeconds + 1, MAX_RETRY_SECONDS);
        } else {
            timer.close();
            retrySeconds = 1;
        }
    }

    private void retryAfter(long seconds) {
        Registration next = retries.after(TimeUnit.SECONDS.toNanos(seconds), this::apply);
        timer.close();
        timer = next;
    }

    @Override
    public List<Problem> problems() {
        // Look at the file again, because File Install only writes a log message when it rejects a file, and says
        // nothing if a mistake leaves the values as they are.
        Arrival last = received;
        Optional<Problem> known = report;
        boolean isUnread =
                known.filter(own -> own.severity() != Severity.NOTICE).isEmpty() && last.wasInFile && !last.isInFile();
        return last
                .file
                .flatMap(ConfigurationFile::mistake)
                .map(this::refusal)
                .or(() -> isUnread ? last.file.map(file -> waiting(file.unread())) : known)
                .stream()
                .toList();
    }

    /** Unregisters the status service. After this method returns, the target is no longer called. */
    @Override
    public void close() {
        retries.close();
        lock.lock();
        try {
            status.unregister();
        } finally {
            lock.unlock();
        }
    }
}
