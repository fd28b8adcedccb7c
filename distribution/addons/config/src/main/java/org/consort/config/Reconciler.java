package org.consort.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ProblemCode;

/**
 * Sends this node's edits to the group, and writes the group's versions to Config Admin in the group's order. One
 * thread at a time may call {@link #reconcile}. The other methods are thread-safe, and never wait for the group or for
 * Config Admin.
 */
final class Reconciler {

    private static final long TIMEOUT_SECONDS = 3;

    /** The container of this node. */
    interface Container {

        /**
         * Updates a configuration in Config Admin, or deletes it if there are no properties. First has all earlier
         * updates observed, and does nothing if the properties are then no longer current.
         */
        void write(String pid, Optional<Map<String, Object>> properties, BooleanSupplier isCurrent) throws IOException;

        /** Stores the state of a configuration for the next start. */
        void save(String pid, byte[] state) throws IOException;
    }

    /** The group has not answered, or has not executed a request. */
    static final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1;

        UnavailableException(String message) {
            super(message);
        }
    }

    final Selection selection;
    private final Container container;
    private final String run;
    private final BiConsumer<String, String> log;

    /** Guards the configurations and their fields. */
    private final Lock lock = new ReentrantLock();

    private final Map<String, LocalConfiguration> configurations = new TreeMap<>();
    private final Map<String, String> writeFailures = new ConcurrentHashMap<>();
    private volatile List<Problem> problems = List.of();
    private boolean hasCaughtUp;

    /**
     * @param run identifies this run of the container
     * @param log gets a PID, and a notice about it
     */
    Reconciler(Selection selection, Container container, String run, BiConsumer<String, String> log) {
        this.selection = selection;
        this.container = container;
        this.run = run;
        this.log = log;
    }

    /** Continues with a saved state. Call this method before any other. */
    void load(byte[] saved) {
        LocalConfiguration local = LocalConfiguration.load(saved, run, selection, log);
        if (selection.sharesPid(local.pid)) {
            configurations.put(local.pid, local);
        }
    }

    void observe(Observation observation) {
        LocalConfiguration local = configuration(observation.pid());
        locked(() -> local.observe(observation));
    }

    /** Reports an edit whose configuration was deleted before the edit could be read. */
    void editDeleted(String pid) {
        LocalConfiguration local = configuration(pid);
        locked(() -> local.ignore("the configuration was deleted at the same moment"));
    }

    /** Reads from a configuration, if this node knows it. */
    <T> Optional<T> inspect(String pid, Function<LocalConfiguration, Optional<T>> reader) {
        return get(() -> Optional.ofNullable(configurations.get(pid)).flatMap(reader));
    }

    /** False while Config Admin refuses the group's version. */
    boolean isWritable(String pid) {
        return !writeFailures.containsKey(pid);
    }

    /** Does all that can be done now. Returns false if something is left, so that the call must be repeated. */
    boolean reconcile(Connection group) throws InterruptedException {
        List<Problem> found = save();
        try {
            exchange(group.history(), found);
        } catch (UnavailableException e) {
            List<String> edited = all().stream()
                    .filter(local -> get(local::edit).isPresent())
                    .map(local -> local.pid)
                    .toList();
            found.add(ProblemCode.COMPONENT_WAITING.of(
                    Selection.PID,
                    "shared configurations may be out of date"
                            + (edited.isEmpty() ? "" : ", and this node's values of " + edited + " wait") + ": "
                            + e.getMessage()));
        }
        for (LocalConfiguration local : all()) {
            write(local, found);
        }
        writeFailures.forEach((pid, why) -> found.add(failure(pid, "the group's version can't be applied: " + why)));
        problems = found.stream().distinct().toList();
        return found.isEmpty();
    }

    /** Gives access to the group's history. */
    interface Connection {
        History history() throws UnavailableException, InterruptedException;
    }

    private void exchange(History history, List<Problem> found) throws UnavailableException, InterruptedException {
        List<Version> versions = read(history);
        Map<String, Version> latest = latest(versions);
        boolean hasWritten = false;
        for (LocalConfiguration local : all()) {
            try {
                hasWritten |= restore(local, Optional.ofNullable(latest.get(local.pid)), history);
                hasWritten |= propose(local, history);
            } catch (UnavailableException e) {
                found.add(ProblemCode.CONFIGURATION_PENDING.of(
                        local.pid, describe(local.pid, "this node's values wait for the group: " + e.getMessage())));
            } catch (IllegalArgumentException e) {
                found.add(failure(local.pid, "the group has lost this node's version, and " + e.getMessage()));
            }
        }
        catchUp(hasWritten ? read(history) : versions, history, found);
    }

    private List<Version> read(History history) throws UnavailableException, InterruptedException {
        // After a start, only the latest versions matter. Replaying the others could bring back a bad one.
        Map<String, Long> revisions = new HashMap<>();
        all().forEach(local -> get(local::copy).ifPresent(copy -> revisions.put(local.pid, copy.revision())));
        boolean replays = hasCaughtUp;
        return await(
                history.read(selection::sharesPid, pid -> replays ? revisions.getOrDefault(pid, 0L) : Long.MAX_VALUE));
    }

    /** Gives this node's copy back to a group that has lost its state. */
    private boolean restore(LocalConfiguration local, Optional<Version> latest, History history)
            throws UnavailableException, InterruptedException {
        Optional<Version> copy = get(local::copy);
        if (restoration(copy, latest).isEmpty()) {
            return false;
        }
        await(history.append(local.pid, current -> restoration(copy, current)));
        return true;
    }

    /** A seed from a node with an old file or copy gives way to a later copy, until somebody edits it. */
    private static Optional<Version> restoration(Optional<Version> copy, Optional<Version> latest) {
        return copy.filter(own -> latest.map(group ->
                                group.isSeed() && group.revision() > own.revision() && group.number() < own.number())
                        .orElse(true))
                .map(Version::asSeed);
    }

    private boolean propose(LocalConfiguration local, History history)
            throws UnavailableException, InterruptedException {
        Optional<Edit> open = get(local::edit);
        if (open.isEmpty()) {
            return false;
        }
        Edit edit = open.get();
        try {
            await(history.append(local.pid, latest -> edit.mergeInto(local.pid, latest)));
            locked(() -> local.accepted(edit));
        } catch (IllegalArgumentException e) {
            locked(() -> local.refused(edit, String.valueOf(e.getMessage())));
        }
        return true;
    }

    private void catchUp(List<Version> versions, History history, List<Problem> found) {
        Map<String, Version> latest = latest(versions);
        for (Version version : versions) {
            LocalConfiguration local = configuration(version.pid());
            Optional<Version> copy = get(local::copy);
            boolean isLatest = version.equals(latest.get(local.pid));
            if (copy.equals(Optional.of(version))
                    || restoration(copy, Optional.of(version)).isPresent()) {
                continue;
            } else if (history.accepts(version.member())) {
                locked(() -> local.take(version, isLatest));
                write(local, found);
            } else if (isLatest) {
                found.add(failure(
                        local.pid,
                        "version " + version.number() + " is not applied, because its member '" + version.member()
                                + "' is not in this node's 'security.operators'"));
            }
        }
        all().forEach(local -> locked(local::caughtUp));
        hasCaughtUp = true;
    }

    private void write(LocalConfiguration local, List<Problem> found) {
        save(local, found);
        try {
            while (get(local::needsWrite)) {
                writeFailures.remove(local.pid);
                Optional<Map<String, Object>> properties = get(local::beginWrite);
                // The state is saved first, because Config Admin then no longer says which values came from variables.
                save(local, found);
                container.write(local.pid, properties, () -> !get(local::needsWrite));
                locked(() -> local.endWrite(true));
            }
        } catch (IOException | RuntimeException e) {
            locked(() -> local.endWrite(false));
            writeFailures.put(local.pid, e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
        }
    }

    /** Saves the states, with any open edits, and returns the failures. Not while {@link #reconcile} runs. */
    List<Problem> save() {
        List<Problem> found = new ArrayList<>();
        all().forEach(local -> save(local, found));
        return found;
    }

    private void save(LocalConfiguration local, List<Problem> found) {
        try {
            container.save(local.pid, get(() -> local.save(run)));
        } catch (IOException e) {
            found.add(failure(local.pid, "this node's copy can't be saved: " + e));
        }
    }

    /** Returns the problems of the last {@link #reconcile}, and the notices. */
    List<Problem> problems() {
        List<Problem> all = new ArrayList<>(problems);
        for (LocalConfiguration local : all()) {
            get(local::notice)
                    .ifPresent(text -> all.add(ProblemCode.COMPONENT_LIMITED.of(
                            local.pid, "an edit of a shared configuration is not used", describe(local.pid, text))));
        }
        return all;
    }

    static Problem failure(String pid, String text) {
        return ProblemCode.CONFIGURATION_REJECTED.of(pid, describe(pid, text));
    }

    static String describe(String pid, String text) {
        return "shared configuration " + pid + ": " + text;
    }

    private static Map<String, Version> latest(List<Version> versions) {
        Map<String, Version> latest = new HashMap<>();
        versions.forEach(version -> latest.put(version.pid(), version));
        return latest;
    }

    /** @throws IllegalArgumentException if a function of the request has thrown it */
    static <T> T await(CompletableFuture<T> request) throws UnavailableException, InterruptedException {
        try {
            return request.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new UnavailableException("the group does not answer");
        } catch (ExecutionException e) {
            Throwable failure = Optional.ofNullable(e.getCause()).orElse(e);
            if (failure.getCause() instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new UnavailableException(String.valueOf(failure.getMessage()));
        } finally {
            request.cancel(false);
        }
    }

    private LocalConfiguration configuration(String pid) {
        return get(() -> configurations.computeIfAbsent(pid, same -> new LocalConfiguration(pid, selection, log)));
    }

    private List<LocalConfiguration> all() {
        return get(() -> List.copyOf(configurations.values()));
    }

    private void locked(Runnable action) {
        get(() -> {
            action.run();
            return true;
        });
    }

    private <T> T get(Supplier<T> reader) {
        lock.lock();
        try {
            return reader.get();
        } finally {
            lock.unlock();
        }
    }
}
