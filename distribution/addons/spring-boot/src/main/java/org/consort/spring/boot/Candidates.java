package org.consort.spring.boot;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.objects.Grant;
import org.consort.objects.LeaderElection;
import org.consort.spi.ThreadRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Manages the application's candidates for leadership, one for each election that a {@code @Leader} or
 * {@code @IfLeader} annotation names. The candidates start after the web server, and withdraw before it stops.
 */
final class Candidates implements SmartInitializingSingleton, SmartLifecycle {

    private static final Logger LOG = PlainTextLogger.of(Candidates.class);
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConfigurableApplicationContext context;
    private final Map<String, Candidate> candidates = new ConcurrentHashMap<>();
    private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("consort-withdrawal-");
    private final Duration timeout;

    /**
     * True while the current thread is calling the listeners of a {@link LeadershipEvent}. Such a thread must not wait
     * for the election, because the election is waiting for the listeners.
     */
    private final ThreadLocal<Boolean> isAnnouncing = ThreadLocal.withInitial(() -> false);

    /** The {@link Leader} methods that were found at startup; null until then. */
    private volatile @Nullable Set<Method> tasks;

    private volatile boolean isRunning;

    Candidates(ConfigurableApplicationContext context, Duration timeout) {
        this.timeout = timeout;
        this.context = context;
        threads.setDaemon(true);
    }

    /**
     * Returns the methods of a type that have the annotation. Types in Spring's packages get only a quick check first,
     * because a full search of Spring's own beans would slow down the startup. They cannot be skipped entirely, because
     * those packages also contain applications, such as PetClinic.
     */
    static <A extends Annotation> Map<Method, A> annotatedMethods(Class<?> type, Class<A> annotation) {
        MethodIntrospector.MetadataLookup<A> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
        return type.getName().startsWith("org.springframework.")
                        && Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                                .noneMatch(method -> method.isAnnotationPresent(annotation))
                ? Map.of()
                : MethodIntrospector.selectMethods(type, lookup);
    }

    /** Returns true if Spring calls this method when it creates or destroys a bean. Such calls bypass proxies. */
    static boolean isLifecycleCallback(Method method, Class<?> type) {
        return AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PostConstruct")
                || AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PreDestroy")
                || Stream.of(InitializingBean.class, DisposableBean.class)
                        .anyMatch(
                                callback -> callback.isAssignableFrom(type) && ClassUtils.hasMethod(callback, method));
    }

    /**
     * Finds the annotated methods. It inspects the types of the beans instead of their instances, so that lazy beans
     * take part in elections too.
     */
    @Override
    public void afterSingletonsInstantiated() {
        Set<Method> found = new HashSet<>();
        for (String bean : context.getBeanNamesForType(Object.class)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(context.getBeanFactory(), bean);
            if (type != null && !ScopedProxyUtils.isScopedTarget(bean)) {
                annotatedMethods(type, IfLeader.class).values().forEach(election -> candidate(election.value()));
                annotatedMethods(type, Leader.class).forEach((method, election) -> {
                    candidate(election.value()).setTask(context.getBean(bean), method);
                    found.add(method);
                });
            }
        }
        tasks = found;
    }

    /**
     * Rejects a {@link Leader} method that was not found at startup, because the declared type of its lazy bean does
     * not have the method. Such a method would never run.
     */
    void checkKnown(Method method, Leader election) {
        Set<Method> known = tasks;
        if (known != null && !known.contains(method)) {
            throw unknown(resolve(election.value()), method);
        }
    }

    private static IllegalStateException unknown(String election, Method method) {
        return new IllegalStateException("the election '" + election + "' of " + method
                + " was not known at the start: declare the bean with its class, or don't make it lazy");
    }

    private Candidate candidate(String election) {
        return candidates.computeIfAbsent(resolve(election), Candidate::new);
    }

    private String resolve(String election) {
        return context.getEnvironment().resolveRequiredPlaceholders(election);
    }

    /**
     * Proceeds with a call if this instance is the leader. If there is no leader, waits for the election, and proceeds
     * if this instance wins it.
     */
    void callIfLeader(Method method, MethodInvocation invocation) throws Throwable {
        String election =
                resolve(Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, IfLeader.class))
                        .value());
        Candidate candidate = candidates.get(election);
        if (candidate == null && isRunning) {
            throw unknown(election, method);
        }
        if (candidate != null) {
            Long warnedNanos = candidate.warnedNanos.get(method);
            if (candidate.call(invocation, warnedNanos == null ? timeout.toNanos() : 0)
                    || warnedNanos != null && System.nanoTime() - warnedNanos < WARNING_NANOS) {
                return;
            } else if (isScheduled(method)) {
                candidate.warnedNanos.put(method, System.nanoTime());
            }
        }
        LOG.warn(
                "CONSORT-B102 calls of {} are skipped, because no instance is known to lead the election '{}': {}",
                ClassUtils.getQualifiedMethodName(method),
                election,
                candidate == null || !isRunning
                        ? "the application is starting or stopping"
                        : "this node is " + candidate.group.state() + " " + candidate.group.stateDetail());
    }

    private static boolean isScheduled(Method method) {
        return !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                .isEmpty();
    }

    /** Waits for the future. Returns false if the deadline passes first, or if the thread is interrupted. */
    private static boolean await(CompletableFuture<Void> change, long endNanos) {
        try {
            change.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    @Override
    public void start() {
        isRunning = true;
        candidates.values().forEach(Candidate::start);
    }

    @Override
    public void stop() {
        withdraw().join();
    }

    /**
     * Withdraws the candidates without blocking, so that Spring's shutdown timeout applies if a leader's method does
     * not return.
     */
    @Override
    public void stop(Runnable stopped) {
        withdraw().thenRun(stopped);
    }

    private CompletableFuture<Void> withdraw() {
        isRunning = false;
        candidates.values().forEach(Candidate::stopping);
        return CompletableFuture.allOf(candidates.values().stream()
                .map(candidate -> CompletableFuture.runAsync(candidate.registration::close, threads))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    private final class Candidate {

        private final String name;
        private final Group group;
        private final LeaderElection election;
        private LeaderElection.@Nullable Task task;
        private volatile @Nullable Term term;
        private volatile Registration registration = () -> {};

        /**
         * The scheduled methods that have stopped waiting for a leader since there last was one, each with the time of
         * its last warning.
         */
        private final Map<Method, Long> warnedNanos = new ConcurrentHashMap<>();

        /** Completes when the leadership may have changed, so that waiting calls check it again. */
        private final AtomicReference<CompletableFuture<Void>> change =
                new AtomicReference<>(new CompletableFuture<>());

        Candidate(String name) {
            this.name = name;
            this.group = context.getBean(Group.class);
            this.election = LeaderElection.of(group, name);
        }

        /**
         * Runs the call if this instance leads, or skips it if another instance leads. Returns false if there was no
         * leader within the given time.
         */
        boolean call(MethodInvocation invocation, long waitNanos) throws Throwable {
            long endNanos = System.nanoTime() + waitNanos;
            while (true) {
                CompletableFuture<Void> next = Objects.requireNonNull(change.get());
                Term current = term;
                if (current != null && current.call(invocation) || isLedElsewhere()) {
                    return true;
                }
                if (!mayWait(current) || !await(next, endNanos)) {
                    return false;
                }
            }
        }

        private boolean isLedElsewhere() {
            try {
                return election.local()
                        .leader()
                        .filter(leader -> !leader.equals(group.self()))
                        .isPresent();
            } catch (NotExecutedException hasJustLeft) {
                return false;
            }
        }

        private boolean mayWait(@Nullable Term last) {
            return isRunning
                    && group.state() != Group.State.LEFT
                    && (last == null || !last.isInCall())
                    && !isAnnouncing.get()
                    && Stream.of(ThreadRole.values()).noneMatch(ThreadRole::isCurrent);
        }

        /**
         * Prepares for the shutdown, and wakes the waiting calls. The term must not wait for the current thread,
         * because a call that is itself closing the context cannot finish first.
         */
        void stopping() {
            Term current = term;
            if (current != null) {
                current.disregardCaller();
            }
            changed();
        }

        void changed() {
            Objects.requireNonNull(change.getAndSet(new CompletableFuture<>())).complete(null);
        }

        void setTask(Object bean, Method method) {
            Class<?> type = AopUtils.getTargetClass(bean);
            boolean takesGrant = List.of(method.getParameterTypes()).equals(List.of(Grant.class));
            if (method.getReturnType() != void.class || method.getParameterCount() > 0 && !takesGrant) {
                throw new IllegalStateException(
                        "@Leader " + method + " must return void, and have no parameter or a Grant");
            } else if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                    || AnnotatedElementUtils.hasAnnotation(type, Async.class)
                    || AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
                    || isLifecycleCallback(method, type)
                    || isScheduled(method)) {
                throw new IllegalStateException("@Leader " + method
                        + " would run without leadership: it must not be a lifecycle callback,"
                        + " and @Scheduled, @Async and @EventListener need @IfLeader instead");
            } else if (Modifier.isFinal(method.getModifiers()) && AopUtils.isCglibProxy(bean)) {
                throw new IllegalStateException(
                        "@Leader " + method + " must not be final, because its bean has a proxy");
            } else if (task != null) {
                throw new IllegalStateException(
                        "@Leader " + method + " is the second one of election '" + name + "': give it another name");
            }
            Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
            ReflectionUtils.makeAccessible(invocable);
            task = grant ->
                    ReflectionUtils.invokeMethod(invocable, bean, takesGrant ? new Object[] {grant} : new Object[0]);
        }

        void start() {
            CompletableFuture<Void> withdrawn = new CompletableFuture<>();
            Registration running = election.run(grant -> lead(grant, withdrawn));
            Registration watching = election.listen(leader -> {
                leader.ifPresent(known -> warnedNanos.clear());
                changed();
            });
            registration = () -> {
                watching.close();
                withdrawn.complete(null);
                running.close();
            };
        }

        /** Runs one term as the leader. Leadership is not released before this method returns. */
        private void lead(Grant grant, CompletableFuture<Void> withdrawn) throws Exception {
            Term current = new Term(grant);
            // Signal the loss of leadership through a future too, because the application may swallow the interrupt
            // that ends the term.
            CompletableFuture<Void> lost = new CompletableFuture<>();
            grant.onLost(why -> {
                current.interruptCalls();
                lost.complete(null);
            });
            try {
                announce(true, grant);
                term = current;
                changed();
                if (task != null && grant.isValid() && !withdrawn.isDone()) {
                    task.run(grant);
                }
                CompletableFuture.anyOf(withdrawn, lost).get();
            } finally {
                current.close();
                // Publish the event on another thread. The interrupt that ends the term may still arrive at this
                // thread, and must not disturb a listener that is cleaning up.
                CompletableFuture.runAsync(() -> announce(false, grant), threads)
                        .join();
            }
        }

        private void announce(boolean isLeader, Grant grant) {
            LOG.info("This instance {} the election '{}'", isLeader ? "leads" : "no longer leads", name);
            isAnnouncing.set(true);
            try {
                context.publishEvent(new LeadershipEvent(name, isLeader, grant));
            } finally {
                isAnnouncing.remove();
            }
        }
    }
}
