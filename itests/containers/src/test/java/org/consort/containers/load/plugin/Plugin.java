package org.consort.containers.load.plugin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * A feature bundle that misbehaves on demand. It is controlled by files next to its container's home, named
 * {@code HOME-BUNDLE-VERSION.BEHAVIOUR}. Each time it starts, it appends a line to the file {@code starts}, which all
 * homes share.
 */
public class Plugin implements BundleActivator {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Path home;
    private String name;

    @Override
    public void start(BundleContext context) throws IOException, InterruptedException {
        home = Path.of(context.getProperty("consort.home"));
        name = home.getFileName() + "-" + context.getBundle().getSymbolicName() + "-"
                + context.getBundle().getVersion();
        Files.writeString(
                home.resolveSibling("starts"), name + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        while (must("BLOCK") || must("IGNORE_INTERRUPTS")) {
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted() && !must("IGNORE_INTERRUPTS")) {
                throw new InterruptedException();
            }
        }
        if (must("THROW")) {
            throw new IllegalStateException("the test made this activator fail");
        }
        context.registerService(HealthCheck.class, this::check, new Hashtable<>(Map.of(HealthCheck.NAME, "till")));
    }

    @Override
    public void stop(BundleContext context) {}

    private Result check() {
        return must("BE_UNHEALTHY")
                ? new Result(Result.Status.CRITICAL, "the till is empty")
                : new Result(Result.Status.OK, "the till is full");
    }

    private boolean must(String behaviour) {
        return Files.exists(home.resolveSibling(name + "." + behaviour));
    }
}
