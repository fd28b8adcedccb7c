package org.consort.containers;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntBinaryOperator;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.PrototypeServiceFactory;
import org.osgi.framework.ServiceException;
import org.osgi.framework.ServiceRegistration;

/**
 * Tests services that an application bundle replicates through OSGi service properties, while bundles are updated and
 * members are killed.
 */
@Tag("full")
class ReplicatedServiceTest extends ContainerFixture {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20) / 5;
    private static final int MORE = 50;
    static final Pattern FIRST = Pattern.compile("\"name\":\"hot-standby\".*?\"replicas\":\\[\"(\\w+)");
    private static final Pattern PAIR = Pattern.compile("([a-z.-]+)=(\\{[^}]*}|[^,{}]+)");

    /** A client of the services, which returns its statistics in response to a command. */
    interface Caller {
        Map<String, String> account(String command) throws Exception;
    }

    @Test
    void replicated_services_lose_no_calls_while_bundles_are_replaced() throws Exception {
        Path jar = Jars.serviceLoad(folder);
        for (TestHome home : TestHome.make(folder, "a", "b", "c")) {
            embed(home, jar);
        }
        List<Caller> callers = callers(loads(containers));
        awaitMore(callers);
        for (int i = 0; i < TIMES; i++) {
            containers.get(i % 3).update("consort-services", Jars.of("consort-services"));
            awaitMore(callers);
            containers.get(i % 2).update("test-caller", jar);
            awaitMore(callers);
        }
        assertNothingLost(callers, () -> diagnostics(callers));
    }

    @Test
    @Tag("soak")
    void a_service_continues_when_the_process_of_its_primary_is_killed() throws Exception {
        Path jar = Jars.serviceLoad(folder);
        homes = TestHome.make(folder, "a", "b", "c");
        List<Caller> callers = new ArrayList<>();
        for (TestHome home : homes) {
            Files.copy(
                    jar,
                    Files.createDirectories(home.folder().resolve("deploy")).resolve("test-caller.jar"));
            home.run("start", "--wait", "60").expect(0);
            callers.add(command ->
                    account(home.run("shell", "test:account " + command).output()));
        }
        awaitMore(callers);
        Matcher first = FIRST.matcher(
                homes.get(2).run("shell", "service list --json").expect(0).output());
        assertTrue(first.find());
        TestHome primary = homes.stream()
                .filter(home -> home.name().equals(first.group(1)))
                .findFirst()
                .orElseThrow();
        primary.signal("KILL");
        List<Caller> left = new ArrayList<>(callers);
        left.remove(homes.indexOf(primary));
        awaitMore(left);
        primary.run("start", "--wait", "60").expect(0);
        awaitMore(callers);
        homes.get(2)
                .run("shell", "service list")
                .expect(0)
                .prints("hot-standby")
                .prints("active");
        homes.get(2).run("shell", "service remove none --force").prints("there is no service 'none'");
        assertNothingLost(callers, () -> diagnostics(callers));
    }

    @Test
    void proxies_follow_the_osgi_remote_services_specification() throws Exception {
        for (TestHome home : TestHome.make(folder, "a", "b")) {
            embed(home);
        }
        Map<String, Object> properties = new HashMap<>(Map.of(
                "service.exported.interfaces", "*",
                "service.exported.configs", "consort.active",
                "consort.group", "test",
                "consort.service.stateless", true,
                "region", "eu",
                "sizes", new int[] {1, 2},
                ".private", "secret"));
        ServiceRegistration<IntBinaryOperator> registration =
                containers.get(0).register(IntBinaryOperator.class, Math::addExact, properties);
        String type = IntBinaryOperator.class.getName();

        Map<String, Object> seen = containers.get(1).awaitService(type, "(&(service.imported=true)(region=eu))");
        assertArrayEquals(new int[] {1, 2}, (int[]) seen.get("sizes"));
        assertEquals(
                Set.of(),
                seen.keySet().stream()
                        .filter(key -> key.matches("\\..*|service\\.exported.*"))
                        .collect(toSet()));
        IntBinaryOperator sum = containers.get(1).service(IntBinaryOperator.class, "(region=eu)");
        assertEquals(5, sum.applyAsInt(2, 3));
        ServiceException overflow = assertThrows(ServiceException.class, () -> sum.applyAsInt(Integer.MAX_VALUE, 3));
        assertEquals(ServiceException.REMOTE, overflow.getType());

        properties.put("region", "us");
        registration.setProperties(FrameworkUtil.asDictionary(properties));
        containers.get(1).awaitService(type, "(region=us)");
        assertEquals(5, sum.applyAsInt(2, 3));

        registration.unregister();
        containers.get(1).awaitNoService(type);
        ServiceException gone = assertThrows(ServiceException.class, () -> sum.applyAsInt(2, 3));
        assertEquals(ServiceException.REMOTE, gone.getType());
        assertTrue(gone.getCause().toString().contains("NO_SUCH_TARGET"), gone.toString());

        aProxyStaysRegisteredWhileAnotherReleaseTakesOver();
        aPrototypeServiceLoadsIntoAFreshObject();
        servicesForAnyProviderAreEndpoints();
    }

    private void aPrototypeServiceLoadsIntoAFreshObject() throws Exception {
        EmbeddedContainer container = containers.get(0);
        Class<?> replicated = container.apiClass("org.consort.service.Replicated");
        AtomicInteger made = new AtomicInteger();
        AtomicInteger released = new AtomicInteger();
        PrototypeServiceFactory<Object> factory = new PrototypeServiceFactory<>() {
            @Override
            public Object getService(Bundle bundle, ServiceRegistration<Object> registration) {
                int number = made.incrementAndGet();
                return Proxy.newProxyInstance(
                        replicated.getClassLoader(),
                        new Class<?>[] {LongToIntFunction.class, replicated},
                        (self, method, arguments) -> method.getName().equals("equals") ? self == arguments[0] : number);
            }

            @Override
            public void ungetService(Bundle bundle, ServiceRegistration<Object> registration, Object service) {
                released.incrementAndGet();
            }
        };
        ServiceRegistration<?> registration = container.register(
                List.of(LongToIntFunction.class),
                factory,
                Map.of(
                        "service.exported.interfaces", "*",
                        "service.exported.configs", "consort.active",
                        "consort.group", "test",
                        "consort.service.release", "1"));

        containers.get(1).awaitService(LongToIntFunction.class.getName(), "(service.imported=true)");
        assertEquals(
                2,
                containers
                        .get(1)
                        .service(LongToIntFunction.class, "(service.imported=true)")
                        .applyAsInt(0));
        registration.unregister();
        assertEquals(List.of(2, 2), List.of(made.get(), released.get()));
    }

    private void aProxyStaysRegisteredWhileAnotherReleaseTakesOver() throws Exception {
        List<Object> proxyIds = new ArrayList<>();
        for (int release = 0; release < 2; release++) {
            EmbeddedContainer container = containers.get(release);
            Class<?> replicated = container.apiClass("org.consort.service.Replicated");
            int answer = release;
            Object object = Proxy.newProxyInstance(
                    replicated.getClassLoader(),
                    new Class<?>[] {IntSupplier.class, replicated},
                    (self, method, arguments) -> method.getName().equals("equals") ? self == arguments[0] : answer);
            container.register(
                    IntSupplier.class,
                    (IntSupplier) object,
                    Map.of(
                            "service.exported.interfaces", "*",
                            "service.exported.configs", "consort.active",
                            "consort.group", "test",
                            "consort.service.release", release));

            String filter = "(&(service.imported=true)(consort.service.release=" + release + "))";
            proxyIds.add(containers
                    .get(0)
                    .awaitService(IntSupplier.class.getName(), filter)
                    .get("service.id"));
            assertEquals(
                    release,
                    containers.get(0).service(IntSupplier.class, filter).getAsInt());
        }
        assertEquals(proxyIds.get(0), proxyIds.get(1));
    }

    /** A service that is not replicated. Each instance is exported as a separate service. */
    private record Calculator(int factor, Semaphore gate) implements IntToLongFunction, LongSupplier {
        @Override
        public long applyAsLong(int operand) {
            return Math.multiplyExact(factor, operand);
        }

        @Override
        public long getAsLong() {
            gate.acquireUninterruptibly();
            return 0;
        }
    }

    private void servicesForAnyProviderAreEndpoints() throws Exception {
        EmbeddedContainer caller = containers.get(1);
        Semaphore gate = new Semaphore(0);
        List<ServiceRegistration<?>> registrations = new ArrayList<>();
        for (int factor : List.of(2, 3)) {
            Map<String, Object> properties = Map.of(
                    "service.exported.interfaces",
                    "*",
                    "service.exported.intents",
                    "osgi.basic",
                    "osgi.basic.timeout",
                    factor == 2 ? 60_000L : 50L,
                    "factor",
                    factor);
            registrations.add(containers
                    .get(0)
                    .register(
                            List.of(IntToLongFunction.class, LongSupplier.class),
                            new Calculator(factor, gate),
                            properties));
        }
        caller.awaitService(
                IntToLongFunction.class.getName(), "(&(factor=2)(service.intents=osgi.async)(endpoint.id=*))");
        caller.awaitService(LongSupplier.class.getName(), "(factor=3)");
        IntToLongFunction twice = caller.service(IntToLongFunction.class, "(factor=2)");
        assertEquals(10, twice.applyAsLong(5));
        assertEquals(
                "integer overflow",
                assertThrows(ArithmeticException.class, () -> twice.applyAsLong(Integer.MAX_VALUE))
                        .getMessage());
        ServiceException late =
                assertThrows(ServiceException.class, caller.service(LongSupplier.class, "(factor=3)")::getAsLong);
        assertTrue(late.getMessage().contains("50 ms"), late::toString);
        assertThrows(ServiceException.class, caller.service(LongSupplier.class, "(factor=3)")::getAsLong);
        Await.until("two calls in the object at once", () -> gate.getQueueLength() == 2, gate::toString);
        gate.release(2);
        registrations.get(0).unregister();
        anUnknownIntentEndsOnlyItsOwnExport(registrations.get(1));
    }

    private void anUnknownIntentEndsOnlyItsOwnExport(ServiceRegistration<?> registration) throws Exception {
        EmbeddedContainer caller = containers.get(1);
        registration.setProperties(FrameworkUtil.asDictionary(
                Map.of("service.exported.interfaces", "*", "service.exported.intents", "osgi.confidential")));
        caller.awaitNoService(IntToLongFunction.class.getName());
        containers.get(0).update("consort-services", Jars.of("consort-services"));
        containers
                .get(0)
                .register(LongSupplier.class, () -> 7, Map.of("service.exported.interfaces", "*", "factor", 7));
        caller.awaitService(LongSupplier.class.getName(), "(factor=7)");
    }

    /** Returns a handle on the {@link Jars#serviceLoad} bundles in these containers. */
    static LoadBundles loads(List<EmbeddedContainer> containers) {
        return new LoadBundles(containers, "caller", "acknowledged");
    }

    static List<Caller> callers(LoadBundles loads) {
        return loads.containers().stream()
                .map(container -> (Caller) command -> loads.ask(container, command))
                .toList();
    }

    private void awaitMore(List<Caller> callers) throws Exception {
        for (Caller caller : callers) {
            long[] before = {-1};
            Await.until(
                    "more calls",
                    () -> {
                        long now = Long.parseLong(caller.account("report").getOrDefault("acknowledged", "0"));
                        // The count restarts at zero when the bundle is updated.
                        before[0] = before[0] < 0 || now < before[0] ? now : before[0];
                        return now > before[0] + MORE;
                    },
                    () -> diagnostics(callers));
        }
    }

    private String diagnostics(List<Caller> callers) {
        StringBuilder all = new StringBuilder();
        for (Caller caller : callers) {
            try {
                all.append(caller.account("report")).append(System.lineSeparator());
            } catch (Exception e) {
                all.append(e);
            }
        }
        homes.forEach(home -> all.append(home.log()));
        containers.forEach(container -> all.append(container.log()));
        return all.toString();
    }

    static void assertNothingLost(List<Caller> callers, Callable<String> diagnostics) throws Exception {
        for (Caller caller : callers) {
            caller.account("stop");
        }
        for (Caller caller : callers) {
            Await.until("all answers", () -> caller.account("stop").get("open").equals("0"), diagnostics);
        }
        Map<String, String> first = new HashMap<>();
        for (Caller caller : callers) {
            Map<String, String> account = caller.account("notes");
            System.out.println("services: " + account);
            for (String algorithm : List.of("active", "hot-standby")) {
                assertTrue(Long.parseLong(account.get(algorithm + ".notes")) > MORE, account.toString());
                assertEquals("0", account.get(algorithm + ".lost"), account.toString());
                assertEquals("0", account.get(algorithm + ".twice"), account.toString());
                assertEquals("0", account.get(algorithm + ".executed"), account.toString());
                first.putIfAbsent(algorithm, account.get(algorithm + ".digest"));
                assertEquals(first.get(algorithm), account.get(algorithm + ".digest"), account.toString());
            }
            assertTrue(
                    account.get("others").matches("\\{((BUSY|NOT_A_MEMBER|NO_SUCH_TARGET|UNKNOWN)=\\d+(, )?)*}"),
                    account.toString());
        }
    }

    /** Parses the output of the command {@code test:account}. */
    static Map<String, String> account(String output) {
        Map<String, String> account = new HashMap<>();
        Matcher pair = PAIR.matcher(output);
        while (pair.find()) {
            account.put(pair.group(1), pair.group(2).trim());
        }
        return account;
    }
}
