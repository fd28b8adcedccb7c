package org.consort.deployer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.feature.FeatureDefinition;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.feature.StoredFeatures;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;

/**
 * Runs the features of one group. Each task compares the framework's actual state with the desired state, so it works
 * after any failure.
 */
final class FrameworkRuntime implements FeatureRuntime {

    private static final Logger LOG = PlainTextLogger.of(FrameworkRuntime.class);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The extra time that a commit gets to start the remaining bundles after one bundle has blocked until the deadline.
     */
    private static final Duration OVERTIME = Duration.ofSeconds(3);

    private static final int MAX_QUEUED_TASKS = 1024;

    private interface Step<T> {
        T run(Deadline deadline) throws IOException;
    }

    private interface Action {
        void run(Deadline deadline) throws IOException;
    }

    private final Container container;
    private final String name;
    private final FeatureStore store;
    private final BundleCalls calls = new BundleCalls(this::cleanUp);
    private final FeatureBundles bundles;
    private final FeatureConfigurations configurations;
    private final ThreadPoolExecutor executor;
    private final Set<CompletableFuture<?>> tasks = ConcurrentHashMap.newKeySet();

    /** The bundles that were started since the last commit. The replicas of their services may not be ready yet. */
    private final Set<Bundle> started = new HashSet<>();

    private volatile Group group;
    private Plan committed = Plan.EMPTY;
    private Plan configured = Plan.EMPTY;

    FrameworkRuntime(Container container, Group group) {
        this.container = container;
        this.group = group;
        this.name = group.name();
        this.store = new FeatureStore(container.folder(name));
        this.bundles = new FeatureBundles(container.context(), container.hooks(), name, calls);
        this.configurations = new FeatureConfigurations(container.admin(), name);
        this.executor = new ThreadPoolExecutor(
                0,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED_TASKS),
                code -> Daemons.create(code, "consort-features-" + group.name()));
    }

    /**
     * Switches this runtime to a new group object with the same name. The new group's tasks run after the tasks of the
     * previous group.
     */
    void use(Group next) {
        group = next;
    }

    @Override
    public CompletableFuture<Optional<StoredFeatures>> storedAfter(long revision) {
        return submit(CLEANUP_TIMEOUT, deadline -> store.readAfter(revision));
    }

    @Override
    public CompletableFuture<Integer> prepare(FeatureTask task) {
        return submit(task.timeout(), deadline -> {
            for (FeatureDefinition feature : task.all().features()) {
                // Do not validate a held feature, whose signature could not be verified. It may be forged, and an
                // invalid document must not prevent the removal of another held feature.
                if (!feature.submitter().isEmpty()) {
                    FeatureDocument.of(feature);
                }
            }
            store.prepare(task);
            Plan plan = plan(task, deadline);
            List<Bundle> target = bundles.install(plan.jars());
            new TrialResolution(container.bundles(), target).check(container.resolver());
            Set<Bundle> affected = new HashSet<>(bundles.affectedBy(target));
            affected.addAll(bundles.install(plan.reconfiguredSince(configured)));
            return new Replicas(group).primaries(affected);
        });
    }

    @Override
    public CompletableFuture<Void> start(FeatureTask task) {
        return execute(task.timeout(), deadline -> {
            store.prepare(task);
            Plan plan = plan(task, deadline);
            for (Bundle bundle : switchTo(plan, deadline)) {
                calls.start(bundle, deadline);
            }
            List<Bundle> changed = bundles.install(plan.changedSince(committed));
            Replicas replicas = new Replicas(group);
            deadline.poll(() -> container.health().problem(changed, deadline).or(() -> replicas.problem(started)));
        });
    }

    @Override
    public CompletableFuture<Void> commit(FeatureTask task) {
        return execute(task.timeout(), deadline -> {
            store.commit(task);
            store.retain(task.all());
            Plan plan = plan(task, deadline);
            committed = plan;
            List<Bundle> stopped = switchTo(plan, deadline);
            bundles.retainVisible(deadline);
            startAll(stopped, deadline);
            Replicas replicas = new Replicas(group);
            deadline.poll(() -> replicas.problem(started));
            started.clear();
        });
    }

    /** Cancels all tasks, and removes the features from the framework. The features stay on disk. */
    CompletableFuture<Void> stop() {
        tasks.forEach(task -> task.cancel(false));
        if (container.isStopping()) {
            // No cleanup is needed: the framework stops the bundles itself, and the launcher removes them at the next
            // start.
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> stopped = execute(CLEANUP_TIMEOUT, deadline -> {
            committed = Plan.EMPTY;
            switchTo(Plan.EMPTY, deadline);
            bundles.saveData();
            bundles.retainVisible(deadline);
            started.clear();
        });
        tasks.remove(stopped);
        return stopped;
    }

    private void cleanUp() {
        execute(CLEANUP_TIMEOUT, deadline -> {
            bundles.uninstallUnusable(deadline);
        });
    }

    private Plan plan(FeatureTask task, Deadline deadline) throws IOException {
        if (task.selected().isEmpty()) {
            return Plan.EMPTY;
        }
        container.awaitStarted(deadline);
        Optional<JarSignatures> signatures =
                DeployerSettings.read(container.admin(), container.context()).signatures();
        Plan plan = Plan.of(task.selected(), store, container.bundles(), signatures);
        configurations.check(plan.configurations());
        return plan;
    }

    /**
     * Stops the bundles that the plan removes, rewires or reconfigures, and applies the plan's configurations. Returns
     * the bundles to start.
     */
    private List<Bundle> switchTo(Plan plan, Deadline deadline) throws IOException {
        bundles.replace(plan.jars(), bundles.install(plan.reconfiguredSince(configured)), deadline);
        configurations.apply(plan.configurations());
        configured = plan;
        List<Bundle> stopped = bundles.resolve();
        started.addAll(stopped);
        return stopped;
    }

    /**
     * Tries to start every bundle, and then throws the first failure. The group's decision is final, so one failing
     * bundle must not keep the other bundles from running.
     */
    private void startAll(List<Bundle> stopped, Deadline deadline) {
        List<DeploymentException> failures = new ArrayList<>();
        for (Bundle bundle : stopped) {
            try {
                calls.start(bundle, failures.isEmpty() ? deadline : deadline.plus(OVERTIME));
            } catch (DeploymentException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
    }

    @SuppressWarnings("NullAway") // The only value of Void is null.
    private CompletableFuture<Void> execute(Duration timeout, Action action) {
        return submit(timeout, deadline -> {
            action.run(deadline);
            return null;
        });
    }

    private <T> CompletableFuture<T> submit(Duration timeout, Step<T> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        tasks.add(result);
        try {
            executor.execute(() -> run(step, new Deadline(timeout, result), result));
        } catch (RejectedExecutionException e) {
            tasks.remove(result);
            result.completeExceptionally(
                    new DeploymentException("too many tasks are waiting at this node: see its log"));
        }
        return result;
    }

    private <T> void run(Step<T> step, Deadline deadline, CompletableFuture<T> result) {
        try {
            if (!result.isDone()) {
                result.complete(step.run(deadline));
            }
        } catch (IOException | RuntimeException | Error e) {
            // Wrap unexpected exceptions so that the message includes their type. The messages of the JDK's own
            // exceptions mean little without it.
            boolean explained = e instanceof DeploymentException
                    || e instanceof IllegalArgumentException
                    || e.getClass() == IOException.class;
            Throwable failure = explained ? e : new DeploymentException("the features can't be deployed", e);
            if (result.completeExceptionally(failure)) {
                LOG.warn("group={} {}", name, failure.getMessage(), failure.getCause());
            }
        } finally {
            tasks.remove(result);
        }
    }
}
