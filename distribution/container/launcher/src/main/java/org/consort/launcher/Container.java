package org.consort.launcher;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.DecimalFormatSymbols;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.consort.launcher.client.HandOver;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.slf4j.LoggerFactory;

/** An OSGi framework with the distribution's bundles, from its start to its graceful stop. */
public final class Container {

    /** The bundles without which a container can't say what is wrong with it. */
    private static final List<String> ESSENTIAL =
            List.of("org.apache.felix.configadmin", "org.apache.felix.scr", "consort-commands", "consort-shell");

    private final ContainerHome home;

    Container(ContainerHome home) {
        this.home = home;
    }

    /**
     * Runs a container. The system properties {@code consort.base} and {@code consort.home} name the distribution and
     * the home.
     */
    public static void main(String[] arguments) throws InterruptedException {
        useAsciiDigits();
        try {
            ContainerHome home = ContainerHome.fromSystemProperties();
            home.createFolders();
            // Use a separate lock file. Felix tries to lock its cache, but continues even if another process has that
            // lock.
            try (FileChannel lock = FileChannel.open(
                    home.folder().resolve("run/container.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (lock.tryLock() == null) {
                    throw new IOException("a container is already running in " + home.folder());
                }
                System.exit(new Container(home).run());
            }
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            System.err.println("consort: " + e.getMessage());
            System.exit(1);
        } catch (BundleException | RuntimeException | LinkageError e) {
            // The framework's threads would keep the process alive, and its probes would say that it is starting.
            System.err.println("consort: the container can't start: " + e);
            LoggerFactory.getLogger(Container.class).error("the container can't start", e);
            System.exit(1);
        }
    }

    /** Felix formats the version of Java with the default locale, and can't parse it if that has other digits. */
    private static void useAsciiDigits() {
        if (DecimalFormatSymbols.getInstance().getZeroDigit() != '0') {
            Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        }
    }

    /** Starts the framework, and returns the exit code when a signal or a shell command has stopped it. */
    int run() throws IOException, BundleException, InterruptedException {
        long began = System.nanoTime();
        Map<String, String> settings = home.frameworkSettings();
        home.useDataDirectory(settings);
        settings.forEach((name, value) -> System.getProperties().putIfAbsent(name, value));
        Framework framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no OSGi framework in " + home.base() + "/lib"))
                .newFramework(settings);
        init(framework);
        HandOverPhase handOver = new HandOverPhase(framework.getBundleContext(), home.folder());
        SavePhase save = new SavePhase(framework, home.folder());
        ConfigurationCache.dropDerived(Path.of(framework.getBundleContext().getProperty(Constants.FRAMEWORK_STORAGE)));
        uninstallFeatures(framework.getBundleContext());
        writePid();
        answerProbes(framework.getBundleContext());
        new LogBridge(framework.getBundleContext()).open();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(framework, handOver, save), "consort-stop"));
        framework.getBundleContext().addFrameworkListener(Container::report);
        DeferredBundles late = new DeferredBundles(framework, this::installBundles);
        installBundles(framework, late.levelBefore());
        late.offer();
        framework.start();
        requireEssentialBundles(framework);
        System.out.println("consort: bundles started after " + (System.nanoTime() - began) / 1_000_000 + " ms");
        FrameworkEvent end;
        do {
            end = framework.waitForStop(0);
        } while (end.getType() == FrameworkEvent.STOPPED_UPDATE);
        return end.getType() == FrameworkEvent.ERROR ? 1 : 0;
    }

    /** The framework only logs that a bundle does not start. A second attempt throws the reason. */
    private void requireEssentialBundles(Framework framework) {
        try {
            for (Bundle bundle : framework.getBundleContext().getBundles()) {
                if (ESSENTIAL.contains(String.valueOf(bundle.getSymbolicName()))
                        && bundle.getLocation().startsWith("reference:")
                        && bundle.getState() != Bundle.ACTIVE) {
                    bundle.start(Bundle.START_ACTIVATION_POLICY);
                }
            }
        } catch (BundleException | RuntimeException e) {
            if (framework.getState() == Bundle.ACTIVE) {
                String why = "the container can't start, because an essential bundle does not: " + e.getMessage()
                        + ". Check etc/container.properties and the JVM options, or delete "
                        + home.folder().resolve("cache");
                LoggerFactory.getLogger(Container.class).error("{}", why);
                throw new IllegalStateException(why, e);
            }
        }
    }

    private void init(Framework framework) {
        try {
            framework.init();
        } catch (BundleException e) {
            String why = String.valueOf(e.getMessage())
                    + (e.getCause() == null ? "" : ": " + e.getCause().getMessage());
            throw new IllegalStateException(
                    "cannot open the bundle cache in " + home.folder().resolve("cache") + ": " + why
                            + ". Make it writable, or delete it",
                    e);
        }
    }

    /**
     * Starts a temporary server that answers health probes until the HTTP server opens. To free the port, the HTTP
     * server first closes the {@link Closeable} service with the property {@code consort.http=early}.
     */
    private void answerProbes(BundleContext context) {
        Path configuration = home.etc().resolve("org.consort.http.cfg");
        if (Files.exists(configuration)) {
            StartupServer startupServer = new StartupServer(configuration);
            startupServer.open();
            context.registerService(Closeable.class, startupServer, new Hashtable<>(Map.of("consort.http", "early")));
        }
    }

    private void installBundles(Framework framework, int level) throws IOException {
        try {
            new BundleFolder(home.bundles(), framework.getBundleContext()).synchronize(level);
        } catch (BundleException e) {
            throw new IllegalStateException(
                    "cannot install the bundles in " + home.bundles() + ": " + e.getMessage()
                            + ". Each bundle may be present only once; if you have not changed the distribution, unpack it again",
                    e);
        }
    }

    /**
     * Uninstalls the bundles of all features. The deployer installs them again after the node has joined. If they
     * stayed installed, the container's own bundles could be wired to them before the deployer has started.
     */
    private static void uninstallFeatures(BundleContext context) throws BundleException, IOException {
        // Visit the newest bundles first, because of several copies of one jar, the last one installed was in use.
        for (Bundle bundle : Stream.of(context.getBundles())
                .sorted(Comparator.reverseOrder())
                .toList()) {
            if (bundle.getLocation().startsWith("feature:")) {
                saveData(bundle, context.getDataFile("features").toPath());
                bundle.uninstall();
            }
        }
    }

    /**
     * Moves a bundle's data area to where the deployer's {@code DataAreas} finds it. A bundle that was only prepared
     * has no files.
     */
    private static void saveData(Bundle bundle, Path folder) throws IOException {
        File area = bundle.getDataFile("");
        String[] files = area == null ? null : area.list();
        Path saved =
                folder.resolve(bundle.getLocation().replaceAll("^feature:|#.*", "") + "-" + bundle.getSymbolicName());
        if (area != null && files != null && files.length > 0 && !Files.exists(saved)) {
            Files.createDirectories(saved.getParent());
            Files.move(area.toPath(), saved);
        }
    }

    private void writePid() throws IOException {
        // Delete a socket that a killed container has left behind, because clients would mistake it for this process's
        // socket.
        Files.deleteIfExists(home.socket());
        Files.writeString(home.pidFile(), ProcessHandle.current().pid() + System.lineSeparator());
    }

    private void stop(Framework framework, HandOverPhase handOver, SavePhase save) {
        boolean isSaved = true;
        try {
            handOver.announceStop();
            if (framework.getState() == Bundle.ACTIVE) {
                handOver.run();
            }
            framework.stop();
            isSaved = save.await();
        } catch (BundleException | IOException | InterruptedException e) {
            System.err.println("consort: did not stop gracefully: " + e);
        } finally {
            delete(home.pidFile());
            delete(home.socket());
            delete(home.folder().resolve(HandOver.PROGRESS_FILE));
        }
        if (!isSaved) {
            // A shutdown hook can change the exit code only by halting.
            Runtime.getRuntime().halt(1);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            System.err.println("consort: cannot delete " + file + ": " + e);
        }
    }

    private static void report(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.ERROR) {
            System.err.println("consort: bundle " + event.getBundle().getSymbolicName() + ": " + event.getThrowable());
        }
    }
}
