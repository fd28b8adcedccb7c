package org.consort.launcher;

import java.io.IOException;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/**
 * Installs and starts the bundles of start levels above the initial one. These bundles take as long to start as all
 * other bundles together, and are not needed before the groups have formed. This is a {@link Runnable} service with the
 * property {@code consort.start=late}; a component runs it once the groups have formed.
 */
final class DeferredBundles implements Runnable {

    /** A start level that is higher than the levels of all bundles. */
    private static final int LAST_LEVEL = 99;

    /** Installs the bundles of all levels up to a given one. */
    interface Installation {
        void install(Framework framework, int level) throws IOException;
    }

    private final Framework framework;
    private final Installation installation;
    private final Lock lock = new ReentrantLock();

    DeferredBundles(Framework framework, Installation installation) {
        this.framework = framework;
        this.installation = installation;
    }

    /** The initial start level of the container. */
    int levelBefore() {
        String beginning = framework.getBundleContext().getProperty(Constants.FRAMEWORK_BEGINNING_STARTLEVEL);
        return beginning == null ? 1 : Integer.parseInt(beginning.trim());
    }

    void offer() {
        framework
                .getBundleContext()
                .registerService(Runnable.class, this, new Hashtable<>(Map.of("consort.start", "late")));
    }

    /**
     * Starts the bundles, and returns when they have started. Later calls wait for the first call to finish, and then
     * do nothing. May be called on any thread.
     */
    @Override
    public void run() {
        lock.lock();
        try {
            start();
        } finally {
            lock.unlock();
        }
    }

    private void start() {
        FrameworkStartLevel levels = framework.adapt(FrameworkStartLevel.class);
        if (levels.getStartLevel() >= LAST_LEVEL) {
            return;
        }
        try {
            installation.install(framework, LAST_LEVEL);
            CountDownLatch reached = new CountDownLatch(1);
            levels.setStartLevel(LAST_LEVEL, event -> reached.countDown());
            reached.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the deferred bundles: " + e.getMessage(), e);
        }
    }
}
