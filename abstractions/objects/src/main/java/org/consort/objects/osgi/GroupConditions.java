package org.consort.objects.osgi;

import java.util.Hashtable;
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
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.ComponentStatus;
import org.consort.objects.Grant;
import org.consort.objects.LeaderElection;
import org.consort.spi.Blocking;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;

/**
 * The conditions of one group. Components are activated and deactivated on the thread that registers their condition,
 * and they may block. So that is never a thread of the group, or that of another condition. Thread-safe.
 */
final class GroupConditions implements GroupListener, ComponentStatus {

    private static final String CONDITION = "org.osgi.service.condition.Condition";

    /** A component that takes longer to stop has the group's {@code leave.grace.ms} as well. */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final BundleContext context;
    private final Group group;
    private final Supplier<Set<String>> elections;
    private final Registration listener;

    /** Each task does all that is due, so one in the queue is enough. */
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
    private volatile Optional<Report> failure = Optional.empty();
    private volatile boolean closed;

    /** @param elections those in which this node should be a candidate now */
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

    /** Follows a change of the group's state or of the elections. Does not block. */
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
            failure = Optional.of(new Report(
                    Severity.ERROR,
                    "condition '" + id(group, "leader/" + election) + "' has no election: " + e.getMessage()));
        }
    }

    /** The grant is released only when this returns, so the components have stopped before their successors start. */
    private void lead(String election, Grant grant) throws InterruptedException {
        // An interrupt ends the term. It must not hit a component, which might swallow it and run on.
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
            // Karaf has the class, but does not export its package.
            Class<?> type = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).loadClass(CONDITION);
            return context.registerService(CONDITION, type.getField("INSTANCE").get(null), properties);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("conditions need a framework of OSGi Core 8", e);
        }
    }

    @Override
    public Optional<Report> report() {
        return failure;
    }

    /** Unregisters the conditions, so that their components stop while they can still use the group. */
    void close() {
        closed = true;
        listener.close();
        refresh();
        Blocking.awaitUninterruptibly(CompletableFuture.allOf(withdrawals, memberEnded), CLOSE_NANOS);
    }
}
