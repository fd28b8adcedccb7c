package org.consort.shell;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.View;
import org.consort.commands.NodeServices;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/**
 * Starts the HTTP server and its services when this container's groups have formed, if {@code org.consort.http} is
 * configured. If the server started immediately, members that start together on one machine would take a third longer
 * to form their group.
 */
@Component(
        service = ProblemSource.class,
        immediate = true,
        configurationPid = DeferredHttpStart.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DeferredHttpStart implements ProblemSource {

    static final String PID = "org.consort.http";

    /** The problem while the launcher's startup server answers, which can't show the node's list of problems. */
    static final Problem PENDING = ProblemCode.COMPONENT_WAITING.of(PID, PID + ": opens when the groups have formed");

    private static final Logger LOG = PlainTextLogger.of(DeferredHttpStart.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * A group counts as formed when its view has not changed for this long. The delay is needed because members that
     * start together join one after the other.
     */
    private static final long STABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** If a group does not form, the server starts after this time, so that users can find out why. */
    private static final long LATEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long no group may be open before the reason is looked for. Looking earlier would delay the start. */
    private static final long NO_GROUP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BundleContext context;
    private final NodeServices node;
    private volatile boolean stopped;
    private volatile boolean over;
    private volatile Optional<String> failure = Optional.empty();

    /** Starts a thread that waits for the groups to form. */
    @Activate
    public DeferredHttpStart(
            BundleContext context,
            @Reference(
                            target = "(consort.start=late)",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Runnable lateBundles,
            @Reference NodeServices node) {
        this.context = context;
        this.node = node;
        if (lateBundles == null) {
            // There is nothing to start, because only Consort's own launcher defers bundles.
            over = true;
        } else {
            Daemons.start(() -> startWhenSettled(lateBundles), "consort-late-start");
        }
    }

    /** Stops the thread that waits for the groups to form before it starts the deferred bundles. */
    @Deactivate
    public void stop() {
        stopped = true;
    }

    @Override
    public List<Problem> problems() {
        if (!over) {
            return List.of(PENDING);
        } else if (failure.isPresent()) {
            return List.of(ProblemCode.COMPONENT_FAILED.of(PID, PID + ": " + failure.get()));
        }
        return Stream.of(context.getBundles()).anyMatch(bundle -> "consort-http".equals(bundle.getSymbolicName()))
                ? List.of()
                : List.of(ProblemCode.BUNDLE_INACTIVE.of(
                        PID, PID + ": the bundle consort-http is missing: install it, or delete this configuration"));
    }

    /** Returns true if the container has started, and has a problem that waiting does not solve. */
    private boolean needsOperator() {
        List<Problem> problems = node.health().recent().problems();
        return problems.stream().anyMatch(Problem::isLasting)
                && problems.stream().noneMatch(problem -> problem.code().equals(ProblemCode.STARTING.name()));
    }

    private void startWhenSettled(Runnable lateBundles) {
        long began = System.nanoTime();
        long stableSince = began;
        List<Long> before = List.of();
        while (System.nanoTime() - began < LATEST_NANOS && System.nanoTime() - stableSince < STABLE_NANOS) {
            List<Group> all = node.groups();
            if (all.isEmpty() && System.nanoTime() - began > NO_GROUP_NANOS && needsOperator()) {
                break;
            }
            List<Long> views = all.stream()
                    .map(group -> group.status().view().map(View::number).orElse(0L))
                    .toList();
            if (views.isEmpty()
                    || !views.equals(before)
                    || all.stream().anyMatch(group -> group.state() != Group.State.ACTIVE)) {
                stableSince = System.nanoTime();
            }
            before = views;
            LockSupport.parkNanos(POLL_NANOS);
        }
        try {
            if (!stopped) {
                lateBundles.run();
            }
        } catch (RuntimeException e) {
            LOG.error("the bundles of the HTTP server can't be started", e);
            failure = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            over = true;
        }
    }
}
