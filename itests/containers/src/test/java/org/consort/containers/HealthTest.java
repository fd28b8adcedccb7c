package org.consort.containers;

import static org.consort.Health.Severity.DEGRADED;
import static org.consort.Health.Severity.NOTICE;
import static org.consort.Health.Severity.NOT_LIVE;
import static org.consort.Health.Severity.NOT_READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Group.Condition.Kind;
import org.consort.Health.Severity;
import org.consort.commands.Json;
import org.consort.internal.osgi.ProblemCode;
import org.consort.processes.Await;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.osgi.framework.Bundle;

/** Gives a container each kind of problem in turn, and compares what its surfaces say. */
@Tag("full")
class HealthTest extends ContainerFixture {

    private static final String SECRET = "for operators only";
    private static final Pattern COUNTED =
            Pattern.compile("consort_node_problems\\{code=\"(\\w+)\",severity=\"(\\w+)\"");

    private final HttpClient client = HttpClient.newHttpClient();
    private TestHome home;
    private EmbeddedContainer container;
    private int port;

    /** @param inject causes the problem, and returns what removes it */
    private record Case(String name, String code, Severity severity, Callable<AutoCloseable> inject) {}

    /** What one surface says. {@code problem} is the severity with which it lists the expected code, if it does. */
    private record Verdict(boolean live, boolean ready, boolean healthy, Optional<Severity> problem) {}

    private List<Case> realCauses() {
        return List.of(
                new Case(
                        "a mistake in the HTTP server's file",
                        "CONFIGURATION_REJECTED",
                        DEGRADED,
                        () -> edit("http", "prot = 1")),
                new Case(
                        "a half-saved group file",
                        "CONFIGURATION_REJECTED",
                        DEGRADED,
                        () -> replace("group-test", before -> "protocol = ring")),
                new Case("a singleton without its class", "COMPONENT_FAILED", DEGRADED, this::componentWithoutClass),
                new Case("the console is stopped", "BUNDLE_INACTIVE", DEGRADED, () -> stop("consort-console")),
                new Case(
                        "a mistyped setting",
                        "CONFIGURATION_REJECTED",
                        DEGRADED,
                        () -> edit("group-test", "protocl = ring")),
                new Case("a mistyped file name", "CONFIGURATION_REJECTED", DEGRADED, () -> edit("gruop-x", "name = x")),
                new Case(
                        "a second group with a mistake",
                        "GROUP_NOT_OPEN",
                        NOT_READY,
                        () -> edit("group-x", "name = x\nprotocl = ring")),
                new Case(
                        "a singleton that throws",
                        "COMPONENT_FAILED",
                        DEGRADED,
                        () -> component("1.5", "consort/test/leader/x")),
                new Case(
                        "a condition of no group",
                        "COMPONENT_WAITING",
                        DEGRADED,
                        () -> component("1.5", "consort/x/member")),
                new Case(
                        "a condition that is ignored",
                        "BUNDLE_REJECTED",
                        DEGRADED,
                        () -> component("1.3", "consort/test/member")),
                new Case("the objects are stopped", "BUNDLE_INACTIVE", DEGRADED, () -> stop("consort-objects")),
                new Case(
                        "an invalid extension",
                        "BUNDLE_REJECTED",
                        DEGRADED,
                        () -> extension("Not Valid", () -> Optional.empty())),
                new Case(
                        "an extension's check throws",
                        "EXTENSION_NOT_READY",
                        NOT_READY,
                        () -> extension("shop", HealthTest::fail)),
                new Case("a source throws", "CHECK_FAILED", DEGRADED, () -> source(HealthTest::fail)),
                new Case("a source hangs", "CHECK_FAILED", DEGRADED, this::hangingSource));
    }

    @TestFactory
    Stream<DynamicTest> all_surfaces_agree_on_each_kind_of_problem() throws Exception {
        home = singleHome();
        port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        container = embed(home);
        container.awaitOutput("consort:status --json", "\"healthy\":true");
        container.startLateBundles();
        Await.until("the HTTP server", this::isServing, container::log);

        List<Case> cases = new ArrayList<>(realCauses());
        for (ProblemCode code : ProblemCode.values()) {
            if (realCauses().stream().noneMatch(each -> each.code().equals(code.name()))) {
                cases.add(new Case(code.name(), code.name(), code.of("", "").severity(), () -> report(code)));
            }
        }
        for (Kind kind : Kind.values()) {
            cases.add(new Case(kind.name(), kind.name(), kind.severity(), () -> raise(kind)));
        }
        return Stream.concat(
                cases.stream().map(each -> DynamicTest.dynamicTest(each.name(), () -> check(each))),
                Stream.of(DynamicTest.dynamicTest("stopped bundles are named", this::namesStoppedBundles)));
    }

    /** These bundles take the probes or the group with them, so the surfaces can't be compared. */
    private void namesStoppedBundles() throws Exception {
        try (AutoCloseable unused = stop("consort-metrics")) {
            Await.until(
                    "the API names the bundle",
                    () -> get("/v1/health").body().contains("bundle consort-metrics is stopped"),
                    container::log);
        }
        try (AutoCloseable unused = stop("consort-tcp")) {
            String problems = container.problems();
            assertTrue(problems.contains("bundle consort-tcp is stopped"), problems);
            assertFalse(problems.contains("CONFIGURATION_REJECTED"), problems);
        }
        container.awaitOutput("consort:status --json", "\"healthy\":true");
        stop("org.apache.felix.fileinstall");
        assertTrue(container.problems().contains("fileinstall is stopped"), container.problems());
        edit("group-test", "workers = 5");
        assertTrue(container.problems().contains("File Install, which is stopped"), container.problems());
    }

    private boolean isServing() throws Exception {
        try {
            return passes("healthy");
        } catch (IOException notOpen) {
            return false;
        }
    }

    private void check(Case test) throws Exception {
        Severity severity = test.severity();
        AutoCloseable problem = test.inject().call();
        try (problem) {
            awaitEverywhere(
                    test.code(),
                    new Verdict(
                            severity != NOT_LIVE,
                            severity == DEGRADED || severity == NOTICE,
                            severity == NOTICE,
                            Optional.of(severity)));
            assertFalse(get("/health/healthy").body().contains(SECRET));
        }
        awaitEverywhere(test.code(), new Verdict(true, true, true, Optional.empty()));
    }

    private void awaitEverywhere(String code, Verdict expected) throws Exception {
        Map<String, Verdict> seen = new TreeMap<>();
        Await.until(
                "all surfaces say " + expected,
                () -> {
                    seen.put(
                            "API and console",
                            ofJson(Json.parse(get("/v1/health").body()), code));
                    if (!seen.get("API and console").equals(expected)) {
                        return false;
                    }
                    seen.put("probes", ofProbes(expected));
                    seen.put("metrics", ofMetrics(code));
                    seen.put("status", ofStatus(code));
                    return Set.copyOf(seen.values()).equals(Set.of(expected));
                },
                seen::toString);
    }

    private static Verdict ofJson(Map<?, ?> health, String code) {
        return new Verdict(
                Boolean.TRUE.equals(health.get("live")),
                Boolean.TRUE.equals(health.get("ready")),
                Boolean.TRUE.equals(health.get("healthy")),
                Stream.ofNullable((List<?>) health.get("problems"))
                        .flatMap(List::stream)
                        .map(Map.class::cast)
                        .filter(problem -> problem.get("code").equals(code))
                        .map(problem -> Severity.valueOf((String) problem.get("severity")))
                        .findFirst());
    }

    private Verdict ofStatus(String code) throws Exception {
        String output = container.shell("consort:status --json");
        Verdict verdict = ofJson(Json.parse(output.lines().findFirst().orElseThrow()), code);
        assertEquals(verdict.healthy(), !output.contains("the node is not healthy"), output);
        return verdict;
    }

    /** The probes list no codes. */
    private Verdict ofProbes(Verdict expected) throws Exception {
        return new Verdict(passes("live"), passes("ready"), passes("healthy"), expected.problem());
    }

    private boolean passes(String probe) throws Exception {
        return get("/health/" + probe).statusCode() == 200;
    }

    private Verdict ofMetrics(String code) throws Exception {
        String page = get("/metrics").body();
        return new Verdict(
                page.contains("consort_node_health{probe=\"live\"} 1"),
                page.contains("consort_node_health{probe=\"ready\"} 1"),
                page.contains("consort_node_health{probe=\"healthy\"} 1"),
                COUNTED.matcher(page)
                        .results()
                        .filter(series -> series.group(1).equalsIgnoreCase(code))
                        .map(series -> Severity.valueOf(series.group(2).toUpperCase(Locale.ROOT)))
                        .findFirst());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + port + path);
        return client.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    }

    // The causes

    private AutoCloseable edit(String name, String lines) throws IOException {
        return replace(name, before -> before + lines);
    }

    private AutoCloseable replace(String name, UnaryOperator<String> change) throws IOException {
        String pid = "org.consort." + name;
        Path file = home.folder().resolve("etc/" + pid + ".cfg");
        String before = Files.exists(file) ? Files.readString(file) : "";
        home.configure(pid, change.apply(before));
        return before.isEmpty() ? () -> Files.delete(file) : () -> home.configure(pid, before);
    }

    /** Installs a component that throws when it starts, because it finds no service to report to. */
    private AutoCloseable component(String version, String condition) throws Exception {
        Path own = Files.createTempDirectory(folder, "component");
        return container.add(Jars.conditional(own, "test-conditional", version, condition))::uninstall;
    }

    private AutoCloseable componentWithoutClass() throws Exception {
        Path jar = Jars.conditional(
                Files.createTempDirectory(folder, "component"), "test-conditional", "1.5", "consort/test/leader/y");
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Path description = content.getPath("component.xml");
            Files.writeString(description, Files.readString(description).replace(".Conditional", ".Missing"));
        }
        Bundle bundle = container
                .bundle("consort-api")
                .getBundleContext()
                .installBundle(jar.toUri().toString());
        bundle.start();
        return bundle::uninstall;
    }

    private AutoCloseable stop(String name) throws Exception {
        Bundle bundle = container.bundle(name);
        bundle.stop();
        return bundle::start;
    }

    private AutoCloseable extension(String name, Callable<Object> check) throws Exception {
        return service("org.consort.commands.Extension", (self, method, arguments) -> switch (method.getName()) {
            case "name" -> name;
            case "check" -> check.call();
            default -> InvocationHandler.invokeDefault(self, method, arguments);
        });
    }

    private AutoCloseable source(Callable<Object> problems) throws Exception {
        return service("org.consort.internal.osgi.ProblemSource", (self, method, arguments) -> problems.call());
    }

    private AutoCloseable hangingSource() throws Exception {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        AutoCloseable source = source(answer::join);
        return () -> {
            answer.complete(List.of());
            source.close();
        };
    }

    private AutoCloseable report(ProblemCode code) throws Exception {
        Object own = container
                .apiClass(ProblemCode.class.getName())
                .getField(code.name())
                .get(null);
        Object problem =
                own.getClass().getMethod("of", String.class, String.class).invoke(own, SECRET, SECRET);
        return source(() -> List.of(problem));
    }

    /** Plants a condition among those that the container raises, under a key that the container never clears. */
    @SuppressWarnings("unchecked")
    private AutoCloseable raise(Kind kind) throws Exception {
        Object group = field(field(Proxy.getInvocationHandler(container.ask()), "target"), "group");
        Map<Object, Object> conditions = (Map<Object, Object>) field(group, "containerConditions");
        Class<?> kinds = container.apiClass(Kind.class.getName());
        Object key = kinds.getField("UNAVAILABLE").get(null);
        conditions.put(
                key,
                kinds.getEnclosingClass()
                        .getConstructor(kinds, String.class)
                        .newInstance(kinds.getField(kind.name()).get(null), SECRET));
        return () -> conditions.remove(key);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Registers a service with the class that the container's bundles use. */
    private AutoCloseable service(String name, InvocationHandler handler) throws Exception {
        Bundle commands = container.bundle("consort-commands");
        Class<?> type = commands.loadClass(name);
        Object identity = new Object();
        Object service =
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() != Object.class) {
                        return handler.invoke(self, method, arguments);
                    }
                    return method.getName().equals("equals") ? self == arguments[0] : method.invoke(identity);
                });
        return commands.getBundleContext().registerService(name, service, null)::unregister;
    }

    private static Object fail() {
        throw new IllegalStateException(SECRET);
    }
}
