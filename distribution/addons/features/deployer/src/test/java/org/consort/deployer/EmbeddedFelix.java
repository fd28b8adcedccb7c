package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.feature.FeatureTask;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.resolver.Resolver;

/**
 * A base class for tests. It starts Felix with Config Admin and the component runtime, and a feature runtime for a real
 * group with one member.
 */
abstract class EmbeddedFelix {

    static final Await AWAIT = Await.real(20_000);
    static final Duration LONG = Duration.ofSeconds(20);

    /** The timeout for tasks that are expected to time out. */
    static final Duration SHORT = Duration.ofMillis(700);

    private static final String SHARED = "org.apache.felix.hc.api;version=2.0,org.osgi.service.cm;version=1.6.1,"
            + "org.osgi.util.promise;version=1.3,org.osgi.util.function;version=1.2,"
            + "org.osgi.service.component;org.osgi.service.component.runtime;org.osgi.service.component.runtime.dto;version=1.5";

    /** The code that a test bundle runs at a lifecycle event. */
    interface Script {
        void run(BundleContext context) throws Exception;
    }

    static Group group;
    private static Node node;

    /** The script to run for each event, such as {@code start shop 1}. */
    final Map<String, Script> scripts = new ConcurrentHashMap<>();

    final List<String> events = new CopyOnWriteArrayList<>();
    private final Map<String, ByteBuffer> jars = new ConcurrentHashMap<>();
    private final Semaphore unblocked = new Semaphore(0);

    @TempDir
    Path home;

    Framework framework;
    BundleContext context;
    ConfigurationAdmin admin;
    Container container;
    FrameworkRuntime runtime;
    private long revision;

    @BeforeAll
    static void join() throws Exception {
        node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"));
        group = join("main");
    }

    static Group join(String name) throws Exception {
        Group joined = node.join(GroupSettings.named(name)
                .protocol("quorum")
                .with("bootstrap.delay.ms", "0")
                .with("features.unprotected", "true"));
        joined.joined().get(60, TimeUnit.SECONDS);
        return joined;
    }

    @AfterAll
    static void leave() {
        node.close();
    }

    @BeforeEach
    void startFramework() throws Exception {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE,
                        home.resolve("cache").toString(),
                        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                        SHARED,
                        "felix.service.urlhandlers",
                        "false",
                        "consort.home",
                        home.toString()));
        framework.start();
        context = framework.getBundleContext();
        for (String type : List.of("cm.PersistenceManager", "scr.info.ScrInfo")) {
            Class<?> inJar = Class.forName("org.apache.felix." + type);
            context.installBundle("reference:"
                            + inJar.getProtectionDomain().getCodeSource().getLocation())
                    .start();
        }
        Function<String, Function<BundleContext, Callable<?>>> script = event -> bundle -> () -> {
            events.add(event);
            scripts.getOrDefault(event, nothing -> {}).run(bundle);
            return event;
        };
        context.registerService(Function.class, script, null);
        admin = service(ConfigurationAdmin.class);
        container = new Container(
                context,
                new FeatureHooks(context),
                admin,
                new Health(context, service(ServiceComponentRuntime.class)),
                service(Resolver.class));
        runtime = new FrameworkRuntime(container, group);
    }

    @AfterEach
    void stopFramework() throws Exception {
        unblock();
        runtime.stop().get(20, TimeUnit.SECONDS);
        framework.stop();
        assertEquals(FrameworkEvent.STOPPED, framework.waitForStop(20_000).getType());
    }

    <T> T service(Class<T> type) {
        return context.getService(context.getServiceReference(type));
    }

    /** Blocks until {@code unblock} is called, and ignores interrupts. */
    void block() {
        unblocked.acquireUninterruptibly();
    }

    void unblock() {
        unblocked.release(1000);
    }

    FeatureDefinition feature(String name, TestJar... bundles) {
        return feature(name, "{}", bundles);
    }

    /** Creates a feature. The configurations are written as JSON with single quotes instead of double quotes. */
    FeatureDefinition feature(String name, String configurations, TestJar... bundles) {
        Map<String, byte[]> byId = new LinkedHashMap<>();
        Stream.of(bundles).forEach(bundle -> byId.put(bundle.id, bundle.bytes()));
        return feature(name, configurations, byId);
    }

    FeatureDefinition feature(String name, String configurations, Map<String, byte[]> bundles) {
        String id = "test:" + name + ":1";
        String json = "{'id': '%s', 'bundles': %s, 'configurations': %s}"
                .formatted(
                        id,
                        bundles.keySet().stream().map(each -> "'" + each + "'").toList(),
                        configurations);
        FeatureArchive.Builder builder = FeatureArchive.builder(id, json.replace('\'', '"'));
        bundles.forEach(builder::bundle);
        FeatureArchive archive = builder.build();
        archive.definition()
                .bundles()
                .forEach(each ->
                        jars.put(each.sha256(), archive.jar(each.sha256()).orElseThrow()));
        return archive.definition();
    }

    /** Returns a task for the given features, with the next revision number. */
    FeatureTask task(FeatureDefinition... features) {
        return new FeatureTask(new FeatureSet(++revision, List.of(features)), List.of(features), this::open, LONG);
    }

    /**
     * Returns a copy of the task with a short timeout. Prepares the task first, so that a slow disk does not use up
     * that timeout.
     */
    FeatureTask brief(FeatureTask task) {
        runtime.prepare(task).join();
        return new FeatureTask(task.all(), task.selected(), task.jars(), SHORT);
    }

    private InputStream open(BundleArtifact bundle) {
        byte[] bytes = new byte[bundle.sizeBytes()];
        jars.get(bundle.sha256()).get(0, bytes);
        return new ByteArrayInputStream(bytes);
    }

    /** Runs all phases of a deployment. */
    FeatureTask deploy(FeatureDefinition... features) {
        FeatureTask task = task(features);
        runtime.prepare(task).join();
        runtime.start(task).join();
        runtime.commit(task).join();
        return task;
    }

    Bundle install(String location, TestJar jar) throws BundleException {
        return context.installBundle(location, new ByteArrayInputStream(jar.bytes()));
    }

    Stream<Bundle> featureBundles() {
        return Stream.of(context.getBundles()).filter(FeatureHooks::isFeature);
    }

    /**
     * Asserts the state of all feature bundles. Each bundle is written as name, major version and state, such as
     * {@code shop 1 active}.
     */
    void assertBundles(String... expected) {
        assertEquals(Stream.of(expected).sorted().toList(), bundles());
    }

    List<String> bundles() {
        Map<Integer, String> states =
                Map.of(Bundle.INSTALLED, "installed", Bundle.RESOLVED, "resolved", Bundle.ACTIVE, "active");
        return featureBundles()
                .map(each -> each.getSymbolicName() + " " + each.getVersion().getMajor() + " "
                        + states.getOrDefault(each.getState(), "blocked"))
                .sorted()
                .toList();
    }

    static void assertFails(CompletableFuture<?> task, String... parts) {
        assertSays(assertThrows(CompletionException.class, task::join).getCause(), parts);
    }

    static void assertSays(Throwable failure, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(failure.getMessage().contains(part), failure.getMessage()));
    }
}
