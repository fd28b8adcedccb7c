package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.launcher.SharedPackages;
import org.consort.processes.Await;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;

/** Runs the distribution's bundles in an OSGi framework inside this JVM, with its own home. */
final class EmbeddedContainer implements AutoCloseable {

    private static final String NO_GROUP = "no group";

    private static final long STOP_MILLIS = 30_000;

    private final TestHome home;
    private final Framework framework;

    EmbeddedContainer(TestHome home) throws IOException, BundleException {
        this.home = home;
        this.framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(settings());
        framework.init();
        try (Stream<Path> jars = Files.walk(ConsortScript.distribution().resolve("bundles"))) {
            for (Path jar : jars.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                install(jar);
            }
        }
        framework.start();
    }

    private Map<String, String> settings() throws IOException {
        Properties file = new Properties();
        try (Reader reader = Files.newBufferedReader(home.folder().resolve("etc/container.properties"))) {
            file.load(reader);
        }
        Map<String, String> settings = new HashMap<>();
        file.stringPropertyNames()
                .forEach(name -> settings.put(
                        name,
                        file.getProperty(name)
                                .replace("${consort.home}", home.folder().toString())));
        for (String own : List.of("deploy", "log", "run")) {
            Files.createDirectories(home.folder().resolve(own));
        }
        settings.put("consort.remote.group", TestHome.GROUP);
        settings.put("felix.fileinstall.poll", "200");
        settings.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, SharedPackages.exports());
        settings.put("consort.home", home.folder().toString());
        settings.put(
                "org.osgi.framework.storage", home.folder().resolve("cache").toString());
        settings.put(
                "felix.fileinstall.dir",
                home.folder().resolve("etc") + "," + home.folder().resolve("deploy"));
        return settings;
    }

    private void install(Path jar) throws BundleException {
        Bundle bundle = framework.getBundleContext().installBundle("reference:" + jar.toUri());
        bundle.adapt(BundleStartLevel.class)
                .setStartLevel(Integer.parseInt(jar.getParent().getFileName().toString()));
        if (bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null) {
            bundle.start();
        }
    }

    /** Starts the bundles that the launcher defers, which include the HTTP server. */
    void startLateBundles() {
        framework
                .adapt(FrameworkStartLevel.class)
                .setStartLevel(Stream.of(framework.getBundleContext().getBundles())
                        .mapToInt(bundle -> bundle.adapt(BundleStartLevel.class).getStartLevel())
                        .max()
                        .orElseThrow());
    }

    /** Installs and starts a test bundle. */
    Bundle add(Path jar) throws BundleException {
        Bundle bundle = framework.getBundleContext().installBundle("file:" + jar);
        bundle.start();
        return bundle;
    }

    /** Returns the bundle with this symbolic name. Fails unless there is exactly one. */
    Bundle bundle(String name) {
        List<Bundle> found = Stream.of(framework.getBundleContext().getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .toList();
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " bundles " + name + ": " + found);
        }
        return found.get(0);
    }

    /** Returns the symbolic names of the installed bundles, except for the system bundle. */
    List<String> bundleNames() {
        return Stream.of(framework.getBundleContext().getBundles())
                .skip(1)
                .map(Bundle::getSymbolicName)
                .toList();
    }

    /** Refreshes a bundle, which restarts it and all dependent bundles with newly loaded classes. */
    CompletableFuture<Void> refresh(String name) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        framework.adapt(FrameworkWiring.class).refreshBundles(List.of(bundle(name)), event -> done.complete(null));
        return done;
    }

    /** Stops the framework, and returns true if it stopped within the timeout. */
    boolean stop() throws BundleException, InterruptedException {
        framework.stop();
        return framework.waitForStop(STOP_MILLIS).getType() != FrameworkEvent.WAIT_TIMEDOUT;
    }

    /** Updates a bundle from a jar, and checks that it is active again. */
    void update(String name, Path jar) throws IOException, BundleException {
        Bundle bundle = bundle(name);
        try (InputStream in = Files.newInputStream(jar)) {
            bundle.update(in);
        }
        assertEquals(Bundle.ACTIVE, bundle.getState());
    }

    /** Sends a command to one of the tests' own bundles, and returns its report. */
    @SuppressWarnings("unchecked")
    Map<String, String> askBundle(String name, String command) {
        return (Map<String, String>) assertDoesNotThrow(() -> service(Function.class, "(test=" + name + ")"))
                .apply(command);
    }

    /** Looks up a service that is registered under a JDK type. */
    <T> T service(Class<T> type, String filter) throws InvalidSyntaxException {
        Collection<ServiceReference<T>> found = framework.getBundleContext().getServiceReferences(type, filter);
        return framework.getBundleContext().getService(found.iterator().next());
    }

    /** Registers an OSGi service under several interfaces or classes that belong to the JDK. */
    ServiceRegistration<?> register(List<Class<?>> types, Object object, Map<String, Object> properties) {
        return framework
                .getBundleContext()
                .registerService(
                        types.stream().map(Class::getName).toArray(String[]::new),
                        object,
                        FrameworkUtil.asDictionary(properties));
    }

    /** Registers an OSGi service under an interface or class that belongs to the JDK. */
    <T> ServiceRegistration<T> register(Class<T> type, T object, Map<String, Object> properties) {
        return framework.getBundleContext().registerService(type, object, FrameworkUtil.asDictionary(properties));
    }

    /** Loads a class of Consort's API with the class loader that the bundles of this container use. */
    Class<?> apiClass(String name) throws Exception {
        awaitService("org.consort.Group", "");
        return find("org.consort.Group", "")
                .iterator()
                .next()
                .getBundle()
                .loadClass("org.consort.Group")
                .getClassLoader()
                .loadClass(name);
    }

    /** Returns the problems that the container reports for rejected files in {@code deploy/}. */
    List<?> deployProblems() throws Exception {
        ServiceReference<?> reference =
                find("org.consort.shell.DeployFolder", "").iterator().next();
        Object deploy = framework.getBundleContext().getService(reference);
        return (List<?>) deploy.getClass().getMethod("problems").invoke(deploy);
    }

    /** Returns the problems that {@code status} reports. */
    String problems() throws Exception {
        Object node = framework
                .getBundleContext()
                .getService(
                        find("org.consort.commands.NodeServices", "").iterator().next());
        Object checks = node.getClass().getMethod("health").invoke(node);
        Object health = checks.getClass().getMethod("now", Duration.class).invoke(checks, Duration.ofMinutes(1));
        return health.getClass().getMethod("problems").invoke(health).toString();
    }

    /**
     * Runs a command line in the Gogo shell and returns its output, followed by the exception if the command failed.
     */
    String shell(String line) throws Exception {
        String gogo = "org.apache.felix.service.command.";
        Object processor = framework
                .getBundleContext()
                .getService(find(gogo + "CommandProcessor", "").iterator().next());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (AutoCloseable session = (AutoCloseable) processor
                .getClass()
                .getMethod("createSession", InputStream.class, OutputStream.class, OutputStream.class)
                .invoke(processor, InputStream.nullInputStream(), out, out)) {
            session.getClass().getMethod("execute", CharSequence.class).invoke(session, line);
            return out.toString(StandardCharsets.UTF_8);
        } catch (InvocationTargetException e) {
            return out.toString(StandardCharsets.UTF_8) + e.getCause();
        }
    }

    /** Repeats a shell command until its output contains the text. */
    void awaitOutput(String line, String text) {
        assertDoesNotThrow(() -> Await.until(
                "'" + line + "' prints " + text + " at " + home.name(),
                () -> shell(line).contains(text),
                () -> assertDoesNotThrow(() -> shell(line))));
    }

    /** Returns the container's log output. */
    String log() {
        return home.log();
    }

    /** Waits for a service and returns its properties. */
    Map<String, Object> awaitService(String type, String filter) throws Exception {
        Await.until(type + filter, () -> !find(type, filter).isEmpty(), home::log);
        ServiceReference<?> reference = find(type, filter).iterator().next();
        Map<String, Object> properties = new HashMap<>();
        for (String key : reference.getPropertyKeys()) {
            properties.put(key, reference.getProperty(key));
        }
        return properties;
    }

    boolean hasService(String type) throws InvalidSyntaxException {
        return !find(type, "").isEmpty();
    }

    void awaitNoService(String type) throws Exception {
        Await.until("no " + type, () -> find(type, "").isEmpty(), home::log);
    }

    void awaitState(String state) throws Exception {
        Await.until("state " + state, () -> state.equals(String.valueOf(ask("state"))), home::log);
        if (state.equals("ACTIVE")) {
            awaitService("org.consort.Group", "");
        }
    }

    /** Returns the reason why the group is not active. */
    String why() throws Exception {
        return String.valueOf(ask("stateDetail"));
    }

    void awaitMembers(int count) throws Exception {
        awaitState("ACTIVE");
        Await.until(count + " members", () -> ask("view", "size").equals(count), home::log);
    }

    /** Returns the API types of the installed models, as their bundles have currently loaded them. */
    List<Class<?>> modelTypes() throws Exception {
        List<Class<?>> types = new ArrayList<>();
        for (ServiceReference<?> reference : find("org.consort.spi.model.ModelFactory", "")) {
            Object factory = framework.getBundleContext().getService(reference);
            if (factory != null) {
                types.add((Class<?>) factory.getClass().getMethod("type").invoke(factory));
            }
        }
        return types;
    }

    /**
     * Waits until the given number of models is installed, and the group provides the current API type of each model.
     * If a refresh has reloaded an API type, the node leaves and rejoins after the refresh has finished. The old group
     * is still active at first, but it has only the old type.
     */
    void awaitModels(int count) throws Exception {
        Await.until(count + " models in the group", () -> countModelsInGroup() == count, home::log);
    }

    private int countModelsInGroup() throws Exception {
        Object group = ask();
        if (group.equals(NO_GROUP)) {
            return 0;
        }
        Method get =
                group.getClass().getClassLoader().loadClass("org.consort.Group").getMethod("get", Class.class);
        int count = 0;
        for (Class<?> type : modelTypes()) {
            try {
                get.invoke(group, type);
                count++;
            } catch (InvocationTargetException e) {
                assertInstanceOf(IllegalArgumentException.class, e.getCause());
            }
        }
        return count;
    }

    /**
     * Calls a chain of no-argument methods, starting at the group, and returns the last result. Uses reflection,
     * because the types are loaded by the bundles' class loaders and differ from those of the test.
     */
    Object ask(String... methods) throws Exception {
        BundleContext context = framework.getBundleContext();
        for (ServiceReference<?> reference : find("org.consort.internal.osgi.OpenGroup", "")) {
            Object open = context.getService(reference);
            if (open != null) {
                Object result = open.getClass().getMethod("group").invoke(open);
                Class<?> type = result.getClass().getClassLoader().loadClass("org.consort.Group");
                for (String name : methods) {
                    Method method = type.getMethod(name);
                    result = method.invoke(result);
                    type = method.getReturnType();
                }
                return result;
            }
        }
        return NO_GROUP;
    }

    private Collection<ServiceReference<?>> find(String type, String filter) throws InvalidSyntaxException {
        ServiceReference<?>[] found =
                framework.getBundleContext().getAllServiceReferences(type, filter.isEmpty() ? null : filter);
        return found == null ? List.of() : List.of(found);
    }

    @Override
    public void close() throws BundleException, InterruptedException {
        stop();
    }
}
