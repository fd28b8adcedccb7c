package org.consort.objects.osgi;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Health.Problem;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.objects.Grant;
import org.consort.objects.LeaderElection;
import org.consort.spi.Blocking;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;

/**
 * The OSGi conditions of one group. Components are activated and deactivated on the thread that registers their
 * condition, and they may block. Each condition is therefore registered on its own thread, never on a thread of the
 * group. Thread-safe.
 */
final class GroupConditions implements GroupListener, ProblemSource {

    private static final String CONDITION = "org.osgi.service.condition.Condition";
    private static final String LEADERS = "objects.leaders";

    /**
     * How long closing waits for the components to stop. A component that takes longer still has the group's
     * {@code leave.grace.ms} in addition.
     */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final BundleContext context;
    private final Group group;
    private final Runnable onChange;
    private final Registration listener;

    /**
     * The thread that updates the member condition. Each task brings the condition fully up to date, so one queued task
     * is enough and further tasks are discarded.
     */
    private final Executor memberThread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1),
            task -> Daemons.create(task, "consort-member-condition"),
            new ThreadPoolExecutor.DiscardPolicy());

    private Optional<ServiceRegistration<?>> member = Optional.empty();
    private final CompletableFuture<Void> memberEnded = new CompletableFuture<>();

    /** This node's part in each election, by name. Used only by {@link #decide}. */
    private final Map<String, Candidacy> candidacies = new TreeMap<>();

    /** The names of the elections in which this node should be a candidate now. */
    private volatile Set<String> elections = Set.of();

    private volatile List<Problem> singletonProblems = List.of();

    private final Lock lock = new ReentrantLock();
    private final Map<String, Term> terms = new ConcurrentHashMap<>();

    /** The elections whose terms are over while their components still run, with the time of that end. */
    private final Map<String, Long> endingNanos = new ConcurrentHashMap<>();

    private final Map<String, Registration> candidates = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Void> withdrawals = CompletableFuture.completedFuture(null);
    private volatile Optional<Problem> failure = Optional.empty();
    private volatile boolean closed;

    /**
     * Starts to listen to the group.
     *
     * @param onChange asks for a call of {@link #decide}, without blocking
     */
    GroupConditions(BundleContext context, Group group, Runnable onChange) {
        this.context = context;
        this.group = group;
        this.onChange = onChange;
        this.listener = group.listen(this);
    }

    static String id(Group group, String condition) {
        return "consort/" + group.name() + "/" + condition;
    }

    @Override
    public boolean wantsMessages() {
        return false;
    }

    @Override
    public void onState(Group.State state, String why) {
        refresh();
        onChange.run();
    }

    /**
     * Enters and leaves elections. Calls must not overlap.
     *
     * @param singletons the singletons of all groups, by the ID of their condition
     * @param seenNanos when the search for them began
     */
    void decide(Map<String, List<Singleton>> singletons, long seenNanos) {
        String prefix = id(group, "leader/");
        candidacies.keySet().removeIf(election -> !singletons.containsKey(prefix + election));
        singletons.forEach((id, members) -> {
            if (id.startsWith(prefix)) {
                String election = id.substring(prefix.length());
                Term term = terms.get(election);
                candidacies
                        .computeIfAbsent(election, any -> new Candidacy(id))
                        .update(
                                term == null ? members : term.correct(members, seenNanos),
                                leader(election),
                                () -> isContested(election),
                                System.nanoTime());
            }
        });
        singletonProblems = candidacies.values().stream()
                .flatMap(each -> each.problems().stream())
                .toList();
        Set<String> wanted = candidacies.entrySet().stream()
                .filter(each -> each.getValue().isCandidate())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        elections = wanted;
        if (!wanted.equals(candidates.keySet()) || failure.isPresent()) {
            refresh();
        }
    }

    private Candidacy.Leader leader(String election) {
        try {
            return group.state() != Group.State.ACTIVE
                    ? Candidacy.Leader.UNKNOWN
                    : LeaderElection.of(group, election)
                            .local()
                            .leader()
                            .map(leader -> leader.equals(group.self()) ? Candidacy.Leader.SELF : Candidacy.Leader.OTHER)
                            .orElse(Candidacy.Leader.NOBODY);
        } catch (ConsortException e) {
            // The node has just left, or its database is being replaced.
            return Candidacy.Leader.UNKNOWN;
        } catch (IllegalArgumentException | IllegalStateException e) {
            // The group has no database. Entering the election reports that.
            return Candidacy.Leader.NOBODY;
        }
    }

    /** Returns true if another member waits for the election's lock, and false if that can't be found out now. */
    private boolean isContested(String election) {
        List<LockRequest.Scope> scopes =
                LockRequest.exclusive(LEADERS, Key.of(election)).scopes();
        return Blocking.join(group.get(Database.class)
                .locks()
                .thenApply(locks -> locks.stream()
                        .anyMatch(lock ->
                                lock.scopes().equals(scopes) && !lock.member().equals(group.self())))
                .exceptionally(failure -> false)
                .completeOnTimeout(false, 1, TimeUnit.SECONDS));
    }

    /** Updates the conditions after a change of the group's state or of the wanted elections. Does not block. */
    void refresh() {
        memberThread.execute(this::updateMember);
        lock.lock();
        try {
            Set<String> wanted = closed ? Set.of() : elections;
            candidates.forEach((election, candidate) -> {
                if (!wanted.contains(election)) {
                    candidates.remove(election);
                    withdrawals = CompletableFuture.allOf(
                            withdrawals,
                            CompletableFuture.runAsync(
                                    candidate::close, task -> Daemons.start(task, "consort-withdrawal")));
                }
            });
            failure = Optional.empty();
            if (group.state() == Group.State.ACTIVE) {
                wanted.stream()
                        .filter(election -> !candidates.containsKey(election))
                        .forEach(this::enter);
            }
        } finally {
            lock.unlock();
        }
    }

    private void updateMember() {
        boolean isLast = closed;
        if (isLast || group.state() != Group.State.ACTIVE) {
            member.ifPresent(ServiceRegistration::unregister);
            member = Optional.empty();
        } else if (member.isEmpty()) {
            member = Optional.of(register("member", Map.of()));
        }
        if (isLast) {
            memberEnded.complete(null);
        }
    }

    private void enter(String election) {
        try {
            candidates.put(election, LeaderElection.of(group, election).run(grant -> lead(election, grant)));
        } catch (RuntimeException e) {
            failure = Optional.of(ProblemCode.COMPONENT_FAILED.of(
                    group.name(),
                    "condition '" + id(group, "leader/" + election) + "' has no election: " + e.getMessage()));
        }
    }

    /**
     * Keeps the leader condition registered for one term of leadership. The grant is released only when this method
     * returns, so the components have stopped before their successors start on another node.
     */
    private void lead(String election, Grant grant) throws InterruptedException {
        // Register the condition on another thread. The term ends with an interrupt of this thread, which a component
        // might swallow and then keep running.
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> unregistered = CompletableFuture.runAsync(
                () -> {
                    ServiceRegistration<?> condition =
                            register("leader/" + election, Map.of("consort.fencing.token", grant.fencingToken()));
                    terms.put(election, new Term());
                    onChange.run();
                    Blocking.join(over);
                    terms.remove(election);
                    condition.unregister();
                },
                task -> Daemons.start(task, "consort-leader-condition-" + election));
        CountDownLatch failed = new CountDownLatch(1);
        unregistered.whenComplete((done, error) -> failed.countDown());
        try {
            failed.await();
        } finally {
            over.complete(null);
            try {
                Long endNanos = System.nanoTime();
                endingNanos.put(election, endNanos);
                unregistered.whenComplete((done, error) -> endingNanos.remove(election, endNanos));
            } finally {
                Blocking.join(unregistered);
            }
        }
    }

    private ServiceRegistration<?> register(String condition, Map<String, Object> more) {
        Hashtable<String, Object> properties = new Hashtable<>(more);
        properties.put("osgi.condition.id", id(group, condition));
        properties.put("consort.group", group.name());
        try {
            // Load the class through the system bundle, because Karaf has the class but does not export its package.
            Class<?> type = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).loadClass(CONDITION);
            return context.registerService(CONDITION, type.getField("INSTANCE").get(null), properties);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("conditions need a framework of OSGi Core 8", e);
        }
    }

    @Override
    public List<Problem> problems() {
        List<Problem> found = new ArrayList<>(singletonProblems);
        failure.ifPresent(found::add);
        endingNanos.forEach((election, endNanos) -> {
            if (System.nanoTime() - endNanos > Candidacy.TRANSITION.toNanos()) {
                String id = id(group, "leader/" + election);
                found.add(ProblemCode.COMPONENT_WAITING.of(
                        id,
                        "the singleton of '" + id + "' has to stop here, but its activation or deactivation does not"
                                + " return, so it can't move: see a thread dump, or restart this node"));
            }
        });
        return found;
    }

    /** Unregisters the conditions, so that their components stop while they can still use the group. */
    void close() {
        closed = true;
        listener.close();
        refresh();
        Blocking.awaitUninterruptibly(CompletableFuture.allOf(withdrawals, memberEnded), CLOSE_NANOS);
    }
}
