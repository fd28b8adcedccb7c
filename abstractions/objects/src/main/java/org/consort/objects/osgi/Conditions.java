package org.consort.objects.osgi;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.database.Database;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;
import org.osgi.framework.hooks.service.ListenerHook;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Provides the OSGi conditions {@code consort/GROUP/member} and {@code consort/GROUP/leader/ELECTION}.
 *
 * <p>A node takes part in an election on demand, in the same way that Remote Service Admin imports services: while one
 * of its bundles listens for that condition, and the {@link Candidacy} finds that its components could start.
 * Thread-safe.
 */
@Component(immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class Conditions implements ListenerHook, ProblemSource {

    private static final Pattern TERM = Pattern.compile("\\(osgi\\.condition\\.id=(consort/[^()*]*)\\)");
    private static final Pattern VALID = Pattern.compile("consort/[^/]+/(member|leader/[\\w.-]{1,64})");

    /**
     * How often singletons are checked. Declarative Services has no event for a satisfied reference or a failed
     * activation, and publishes its change count only every five seconds.
     */
    private static final long POLL_MILLIS = 1000;

    /** The conditions that a listener of a bundle waits for. */
    private record Wanted(long bundle, List<String> ids) {}

    private final BundleContext context;
    private final Singletons singletons;
    private final Map<ListenerInfo, Wanted> wantedIds = new ConcurrentHashMap<>();
    private final Map<Group, GroupConditions> groups = new ConcurrentHashMap<>();
    private final Semaphore changes = new Semaphore(0);
    private final BundleListener whenBundlesChange = event -> changes.release();
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    /** Called by Declarative Services. */
    @Activate
    public Conditions(BundleContext context, @Reference ServiceComponentRuntime runtime) {
        this.context = context;
        this.singletons = new Singletons(runtime);
        context.addBundleListener(whenBundlesChange);
        Daemons.start(this::run, "consort-singletons");
    }

    /** Stops checking the singletons. */
    @Deactivate
    public void close() {
        context.removeBundleListener(whenBundlesChange);
        isClosed = true;
        changes.release();
    }

    private void run() {
        boolean polls = false;
        while (!isClosed) {
            try {
                changes.tryAcquire(polls ? POLL_MILLIS : Long.MAX_VALUE, TimeUnit.MILLISECONDS);
                changes.drainPermits();
                wantedIds.keySet().removeIf(Conditions::isOfStoppedBundle);
                polls = !isClosed && !groups.isEmpty() && checkSingletons();
                failure = null;
            } catch (InterruptedException | RuntimeException | Error e) {
                // Nothing is allocated here, because the heap may be full. The next check starts from scratch.
                polls = true;
                failure = e;
            }
        }
    }

    /** Felix removes the listeners that a stopped bundle has left behind, but does not tell the hooks. */
    private static boolean isOfStoppedBundle(ListenerInfo listener) {
        try {
            listener.getBundleContext().getBundle();
            return false;
        } catch (IllegalStateException invalidContext) {
            return true;
        }
    }

    /** Returns true if there are any singletons. */
    private boolean checkSingletons() {
        Map<Long, Set<String>> listeners = new HashMap<>();
        wantedIds
                .values()
                .forEach(wanted -> wanted.ids.stream()
                        .filter(Conditions::isLeaderCondition)
                        .forEach(id -> listeners
                                .computeIfAbsent(wanted.bundle, any -> new HashSet<>())
                                .add(id)));
        long seenNanos = System.nanoTime();
        Map<String, List<Singleton>> found = singletons.find(listeners);
        groups.values().forEach(group -> group.decide(found, seenNanos));
        return !found.isEmpty();
    }

    /** Returns the IDs of Consort's conditions that a filter names. */
    static List<String> idsIn(String filter) {
        return TERM.matcher(filter).results().map(term -> term.group(1)).toList();
    }

    static boolean isLeaderCondition(String id) {
        Matcher valid = VALID.matcher(id);
        return valid.matches() && !valid.group(1).equals("member");
    }

    /** Starts to provide the OSGi conditions of a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        GroupConditions conditions = new GroupConditions(context, group, changes::release);
        groups.put(group, conditions);
        conditions.refresh();
        changes.release();
    }

    /** Removes a group that the node is about to leave. */
    public void removeGroup(Group group) {
        Optional.ofNullable(groups.remove(group)).ifPresent(GroupConditions::close);
    }

    /**
     * Refreshes the conditions when a database service appears or disappears. Elections need the database, which may be
     * added to a group that is already running.
     */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "databaseChanged")
    public void databaseChanged(Database database) {
        groups.values().forEach(GroupConditions::refresh);
    }

    @Override
    public void added(Collection<ListenerInfo> listeners) {
        listeners.forEach(this::update);
    }

    @Override
    public void removed(Collection<ListenerInfo> listeners) {
        listeners.forEach(this::update);
    }

    /**
     * Records the conditions that a service listener waits for. It checks {@code isRemoved} itself, because the
     * framework may report the removal of a listener before its addition.
     */
    private void update(ListenerInfo listener) {
        List<String> ids = idsIn(Objects.toString(listener.getFilter(), ""));
        if (!ids.isEmpty()) {
            wantedIds.compute(
                    listener,
                    (same, before) -> listener.isRemoved()
                            ? null
                            : new Wanted(listener.getBundleContext().getBundle().getBundleId(), ids));
            changes.release();
        }
    }

    @Override
    public List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        wantedIds.values().stream()
                .flatMap(wanted -> wanted.ids.stream())
                .distinct()
                .sorted()
                .forEach(id -> problem(id).ifPresent(found::add));
        groups.values().forEach(group -> found.addAll(group.problems()));
        Optional.ofNullable(failure)
                .ifPresent(e ->
                        found.add(ProblemCode.CHECK_FAILED.of("singletons", "the singletons can't be checked: " + e)));
        return found;
    }

    private Optional<Problem> problem(String id) {
        if (!VALID.matcher(id).matches()) {
            return Optional.of(ProblemCode.COMPONENT_FAILED.of(
                    id,
                    "condition '" + id + "' is invalid: write consort/GROUP/member or consort/GROUP/leader/NAME,"
                            + " where NAME has 1 to 64 letters, digits, '.', '_' or '-'"));
        }
        return groups.keySet().stream().anyMatch(group -> id.startsWith(GroupConditions.id(group, "")))
                ? Optional.empty()
                : Optional.of(ProblemCode.COMPONENT_WAITING.of(id, "condition '" + id + "' waits for its group"));
    }
}
