package org.consort.objects.osgi;

import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Health.Problem;
import org.consort.Registration;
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

    /**
     * How long closing waits for the components to stop. A component that takes longer still has the group's
     * {@code leave.grace.ms} in addition.
     */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final BundleContext context;
    private final Group group;
    private final Supplier<Set<String>> elections;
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

    private final Lock lock = new ReentrantLock();
    private final Map<String, Registration> candidates = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Void> withdrawals = CompletableFuture.completedFuture(null);
    private volatile Optional<Problem> failure = Optional.empty();
    private volatile boolean closed;

    /**
     * Starts to listen to the group.
     *
     * @param elections supplies the names of the elections in which this node should currently be a candidate
     */
    GroupConditions(BundleContext context, Group group, Supplier<Set<String>> elections) {
        this.context = context;
        this.group = group;
        this.elections = elections;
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
    }

    /** Updates the conditions after a change of the group's state or of the wanted elections. Does not block. */
    void refresh() {
        memberThread.execute(this::updateMember);
        lock.lock();
        try {
            Set<String> wanted = closed ? Set.of() : elections.get();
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
                    Blocking.join(over);
                    condition.unregister();
                },
                task -> Daemons.start(task, "consort-leader-condition-" + election));
        CountDownLatch failed = new CountDownLatch(1);
        unregistered.whenComplete((done, error) -> failed.countDown());
        try {
            failed.await();
        } finally {
            over.complete(null);
            Blocking.join(unregistered);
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
        return failure.stream().toList();
    }

    /** Unregisters the conditions, so that their components stop while they can still use the group. */
    void close() {
        closed = true;
        listener.close();
        refresh();
        Blocking.awaitUninterruptibly(CompletableFuture.allOf(withdrawals, memberEnded), CLOSE_NANOS);
    }
}
