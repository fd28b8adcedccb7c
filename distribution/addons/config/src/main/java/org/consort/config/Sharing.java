package org.consort.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.config.Reconciler.UnavailableException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.consort.internal.osgi.ProblemCode;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;

/** Runs one {@link Selection} on its own thread, which wakes when Config Admin, the table or the group changes. */
final class Sharing implements WatchListener {

    private static final Logger LOG = PlainTextLogger.of(Sharing.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Selection selection;
    final ConfigAdminBridge configurations;
    private final Optional<EventForwarder> events;
    private final Supplier<Optional<Group>> groups;
    private final Timers thread = new Timers("consort-config");
    private final AtomicBoolean isQueued = new AtomicBoolean(true);
    private final List<Registration> watches = new ArrayList<>();
    private Optional<Group> connected = Optional.empty();
    private Registration retry = () -> {};
    private List<Problem> logged = List.of();
    private volatile boolean hasRun;

    /** @param groups returns the non-blocking view of the selection's group, while this node has joined it */
    Sharing(BundleContext context, ConfigurationAdmin admin, Selection selection, Supplier<Optional<Group>> groups) {
        this.selection = selection;
        this.groups = groups;
        configurations = new ConfigAdminBridge(context, admin, selection, this::wake);
        events = selection.topics.isEmpty() ? Optional.empty() : Optional.of(new EventForwarder(context, selection));
    }

    void open() throws IOException {
        configurations.open();
        events.ifPresent(EventForwarder::open);
        // Nothing is written before this point, because the local values were not known yet.
        isQueued.set(false);
        wake();
    }

    void wake() {
        if (isQueued.compareAndSet(false, true)) {
            thread.after(0, this::run);
        }
    }

    @Override
    public void changed(long revision, List<RowEvent> rows) {
        wake();
    }

    @Override
    public void compacted(long after, long to) {
        wake();
    }

    private void run() {
        isQueued.set(false);
        retry.close();
        boolean isDone = false;
        try {
            isDone = configurations.reconciler.reconcile(this::history);
            hasRun = true;
            List<Problem> lasting = configurations.problems().stream()
                    .filter(Problem::isLasting)
                    .toList();
            lasting.stream().filter(each -> !logged.contains(each)).forEach(each -> LOG.error("{}", each.message()));
            logged = lasting;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!isDone) {
                retry = thread.after(RETRY_NANOS, this::wake);
            }
        }
    }

    private History history() throws UnavailableException, InterruptedException {
        Optional<Group> current = groups.get();
        if (!current.equals(connected)) {
            disconnect();
        }
        Group group = current.orElseThrow(
                () -> new UnavailableException("this node has not joined the group '" + selection.group + "'"));
        try {
            Database database = group.get(Database.class);
            create(database, ConfigurationTable.TABLE);
            if (events.isPresent()) {
                create(database, EventTable.TABLE);
            }
            if (connected.isEmpty()) {
                watches.add(database.watch(Watch.of(ConfigurationTable.TABLE, KeyRange.all()), this));
                events.ifPresent(forwarder -> watches.add(forwarder.connect(group)));
                connected = current;
            }
            return new ConfigurationTable(group);
        } catch (IllegalArgumentException | IllegalStateException | ConsortException e) {
            throw new UnavailableException(String.valueOf(e.getMessage()));
        }
    }

    private static void create(Database database, String table) throws UnavailableException, InterruptedException {
        if (!database.tables().containsKey(table)) {
            Outcome<Long> outcome = Reconciler.await(Outcome.of(database.create(table)));
            if (outcome.rejection().filter(DatabaseError.TABLE_EXISTS::equals).isEmpty()) {
                outcome.orThrow();
            }
        }
    }

    private void disconnect() {
        watches.forEach(Registration::close);
        watches.clear();
        connected = Optional.empty();
    }

    List<Problem> problems() {
        List<Problem> all = configurations.problems();
        if (!hasRun) {
            all.add(ProblemCode.COMPONENT_WAITING.of(Selection.PID, "shared configurations are being loaded"));
        }
        events.ifPresent(forwarder -> all.addAll(forwarder.problems()));
        return all;
    }

    void close() {
        configurations.close();
        events.ifPresent(EventForwarder::close);
        // An interrupt could damage Config Admin's files, so the thread finishes its work.
        thread.after(0, () -> {
            thread.close();
            configurations.reconciler.save().forEach(failure -> LOG.error("{}", failure.message()));
            disconnect();
        });
        try {
            if (!thread.awaitEnd(STOP_NANOS)) {
                LOG.warn("a listener of Config Admin blocks the thread consort-config");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
