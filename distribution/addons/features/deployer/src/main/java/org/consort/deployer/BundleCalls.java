package org.consort.deployer;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;

/**
 * Runs the code of features, each call on a separate thread. A call is interrupted at its deadline. If the call still
 * does not return, its thread is abandoned, and its bundle is quarantined until the call returns. The quarantine is
 * needed because Felix holds the bundle's lock during the call: any other operation on the bundle would block, and a
 * refresh would block while holding the lock of the whole framework.
 */
final class BundleCalls {

    private static final Logger LOG = PlainTextLogger.of(BundleCalls.class);
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Set<Bundle> quarantined = ConcurrentHashMap.newKeySet();
    private final Runnable onRelease;

    /** Creates an instance that calls {@code onRelease}, on any thread, whenever a bundle leaves the quarantine. */
    BundleCalls(Runnable onRelease) {
        this.onRelease = onRelease;
    }

    static String name(Bundle bundle) {
        return "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
    }

    Set<Bundle> quarantined() {
        return Set.copyOf(quarantined);
    }

    /**
     * Starts a bundle transiently, so that it is not started again after the framework restarts. Ignores a lazy
     * activation policy, so that a failing activator fails the deployment.
     */
    void start(Bundle bundle, Deadline deadline) {
        change(bundle, "start", deadline, () -> {
            bundle.start(Bundle.START_TRANSIENT);
            return bundle;
        });
    }

    void stop(Bundle bundle, Deadline deadline) {
        change(bundle, "stop", deadline, () -> {
            bundle.stop(Bundle.STOP_TRANSIENT);
            return bundle;
        });
    }

    /**
     * Runs code that holds no framework lock, such as a health check, on a separate thread, and interrupts it at the
     * deadline.
     */
    static <T> T call(String what, Deadline deadline, Callable<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = spawn(code, result);
        if (!deadline.await(result, what)) {
            thread.interrupt();
            throw new DeploymentException(what + " did not return in time");
        }
        return outcome(result, what + " failed");
    }

    private void change(Bundle bundle, String verb, Deadline deadline, Callable<Bundle> code) {
        deadline.check(verb + " " + name(bundle));
        LOG.info("{} {} from {}", verb, name(bundle), bundle.getLocation());
        CompletableFuture<Bundle> result = new CompletableFuture<>();
        Thread thread = spawn(code, result);
        if (deadline.await(result, name(bundle) + " to " + verb)) {
            outcome(result, name(bundle) + " failed to " + verb);
            return;
        }
        StackTraceElement[] stack = thread.getStackTrace();
        thread.interrupt();
        DeploymentException failure = new DeploymentException(name(bundle) + " did not " + verb
                + " in time: its activator or one of its components blocks. Correct it, or use a longer timeout");
        failure.setStackTrace(stack);
        if (!Deadline.after(GRACE).await(result, name(bundle))) {
            LOG.error(
                    "{} blocks and ignores interrupts. It is quarantined until it returns or the node restarts",
                    name(bundle),
                    failure);
            quarantined.add(bundle);
            result.whenComplete((returned, thrown) -> release(bundle));
        }
        throw failure;
    }

    private void release(Bundle bundle) {
        LOG.info("{} has returned, and leaves the quarantine", name(bundle));
        quarantined.remove(bundle);
        onRelease.run();
    }

    private static <T> Thread spawn(Callable<T> code, CompletableFuture<T> result) {
        return Daemons.start(
                () -> {
                    try {
                        result.complete(code.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                },
                "consort-feature-call");
    }

    private static <T> T outcome(CompletableFuture<T> result, String failed) {
        try {
            return Blocking.join(result);
        } catch (CompletionException | CancellationException e) {
            throw new DeploymentException(failed, e);
        }
    }
}
