package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.ServiceInvocationException;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Version;
import org.osgi.util.promise.Promise;
import org.osgi.util.promise.Promises;

/**
 * Tests JSON calls, which a member can make without having the service's interface. Covers the call IDs that make such
 * calls idempotent, and the types that OSGi's remote service intents require.
 */
class JsonCallTest {

    enum Size {
        SMALL,
        LARGE
    }

    /** An OSGi data transfer object (DTO): a class with only public fields. */
    public static class Address {
        public String city;
        public Version version;
    }

    record Order(
            int count,
            Size size,
            Optional<LocalDate> due,
            Set<String> tags,
            Map<Long, double[]> prices,
            byte[] code,
            Address to,
            List<Order> parts) {}

    interface Shop {
        Order echo(Order order);

        Promise<Address> move(Address address);

        Future<BigDecimal> sum(BigDecimal a);

        Future<BigDecimal> sum(BigDecimal a, BigDecimal b);
    }

    private static final class PlainShop implements Shop {
        @Override
        public Order echo(Order order) {
            return order;
        }

        @Override
        public Promise<Address> move(Address address) {
            return address == null ? Promises.failed(new IllegalStateException("nowhere")) : Promises.resolved(address);
        }

        @Override
        public Future<BigDecimal> sum(BigDecimal a) {
            return sum(a, BigDecimal.ZERO);
        }

        @Override
        public Future<BigDecimal> sum(BigDecimal a, BigDecimal b) {
            FutureTask<BigDecimal> task = new FutureTask<>(() -> a.add(b));
            task.run();
            return task;
        }
    }

    private final Cluster cluster = new Cluster(3);
    private final List<PlainNotesService> objects = new ArrayList<>();

    private void replicateShop() {
        cluster.at(0).replicate(Shop.class, "s", new PlainShop()).stateless().active();
        cluster.settle();
    }

    private void replicateNotes(String algorithm) {
        for (int at = 0; at < 2; at++) {
            objects.add(new PlainNotesService());
            cluster.at(at).replicate(NotesService.class, "s", objects.get(at)).using(algorithm);
            cluster.settle();
        }
    }

    private CompletableFuture<Object> start(int at, String id, String method, Object... arguments) {
        return ((ServiceInvoker) cluster.at(at)).invoke(new JsonCall("s", method, List.of(arguments), id));
    }

    private Object call(String method, Object... arguments) {
        return cluster.settled(start(2, "id" + cluster.index(), method, arguments));
    }

    private void assertFails(Class<? extends Throwable> type, String part, Supplier<Object> call) {
        Throwable failure = assertThrows(CompletionException.class, call::get).getCause();
        assertTrue(type.isInstance(failure) && failure.getMessage().contains(part), failure::toString);
    }

    private static BigDecimal number(String text) {
        return new BigDecimal(text);
    }

    @Test
    void json_arguments_and_results_are_converted_to_and_from_the_declared_java_types() {
        replicateShop();
        Map<String, Object> order = new HashMap<>(Map.of(
                "count", number("2"),
                "size", "LARGE",
                "due", "2026-12-24",
                "tags", List.of("a", "b"),
                "prices", List.of(List.of(number("7"), List.of(number("0.1"), "NaN"))),
                "code", "AQI=",
                "to", Map.of("city", JsonCall.NULL, "version", "1.2.3"),
                "parts", List.of(JsonCall.NULL)));
        Map<String, Object> expected = Map.copyOf(order);
        order.put("tags", List.of("b", "a", "b"));
        assertEquals(expected, call("echo", order));
        assertEquals(number("0.30000000000000000001"), call("sum", number("0.1"), number("0.20000000000000000001")));
        assertEquals(number("1"), call("sum(java.math.BigDecimal)", number("1")));
    }

    @Test
    void invalid_call_fails_with_an_error_that_names_the_offending_value() {
        replicateShop();
        Class<IllegalArgumentException> invalid = IllegalArgumentException.class;
        assertFails(
                invalid,
                ".parts[0].count must be of type int",
                () -> call("echo", Map.of("count", number("1"), "parts", List.of(Map.of()))));
        assertFails(invalid, ".count must be of type int", () -> call("echo", Map.of("count", number("1.5"))));
        assertFails(invalid, ".cuont is unknown", () -> call("echo", Map.of("cuont", number("1"))));
        assertFails(invalid, "only [LARGE, SMALL]", () -> call("echo", Map.of("count", number("1"), "size", "huge")));
        assertFails(invalid, "digits", () -> call("sum", number("1e999999999"), number("1")));
        assertFails(
                invalid,
                "same hash code",
                () -> call("echo", Map.of("count", number("1"), "tags", Collections.nCopies(2000, "x"))));
        assertFails(invalid, "overloaded", () -> call("sum"));
        assertFails(invalid, "array of 1 arguments", () -> call("echo"));
        assertFails(NotExecutedException.class, "only [echo, move, sum]", () -> call("getClass"));
        assertFails(
                ServiceInvocationException.class, "IllegalStateException: nowhere", () -> call("move", JsonCall.NULL));
    }

    @Test
    void a_service_describes_its_methods_and_types() {
        replicateShop();
        Map<?, ?> description = (Map<?, ?>) cluster.settled(((ServiceInvoker) cluster.at(2)).describe("s"));
        assertEquals(
                Set.of("echo", "move", "sum(java.math.BigDecimal)", "sum(java.math.BigDecimal,java.math.BigDecimal)"),
                ((Map<?, ?>) description.get("methods")).keySet());
        String schemas = description.get("schemas").toString();
        assertTrue(
                schemas.contains(
                        "parts={items={$ref=#/components/schemas/org.consort.services.machine.JsonCallTest_Order}"),
                schemas);
    }

    @Test
    void java_proxy_passes_dtos_and_returns_results_and_failures_as_osgi_promises() throws Exception {
        replicateShop();
        Address address = new Address();
        address.version = new Version(1, 2, 3);
        Shop shop = cluster.at(1).proxy(Shop.class, "s");
        Promise<Address> moved = shop.move(address);
        Promise<Address> failed = shop.move(null);
        assertFalse(moved.isDone());
        cluster.settle();
        assertEquals(address.version, moved.getValue().version);
        assertInstanceOf(ServiceInvocationException.class, failed.getFailure());
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void call_repeated_with_the_same_id_at_any_member_is_executed_only_once(String algorithm) {
        replicateNotes(algorithm);
        List<CompletableFuture<Object>> together = IntStream.of(0, 2, 1, 2)
                .mapToObj(at -> start(at, "first", "add", "x"))
                .toList();
        together.forEach(call -> assertEquals(number("1"), cluster.settled(call)));
        assertEquals(number("2"), cluster.settled(start(0, "second", "add", "y")));

        cluster.crash(0);
        cluster.join();

        assertEquals(number("2"), cluster.settled(start(2, "second", "add", "y")), "at a member that has joined since");
        assertFails(
                NotExecutedException.class, "another method", () -> cluster.settled(start(1, "second", "add", "z")));
        assertEquals(List.of("x", "y"), objects.get(1).texts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void call_repeated_at_another_member_after_the_callers_crash_is_executed_only_once(String algorithm) {
        replicateNotes(algorithm);
        start(0, "only", "add", "x");
        cluster.orderNext();
        cluster.crash(0);
        assertEquals(number("1"), cluster.settled(start(1, "only", "add", "x")));
        assertEquals(List.of("x"), objects.get(1).texts);
    }

    @Test
    void stateless_service_still_deduplicates_call_ids_after_its_only_object_is_replaced() {
        PlainNotesService before = new PlainNotesService();
        Registration first = cluster.at(0)
                .replicate(NotesService.class, "s", before)
                .stateless()
                .active();
        cluster.settle();
        assertEquals(number("1"), cluster.settled(start(0, "once", "add", "x")));
        first.close();
        cluster.settle();
        PlainNotesService after = new PlainNotesService();
        cluster.at(1).replicate(NotesService.class, "s", after).stateless().active();
        cluster.settle();
        assertEquals(number("1"), cluster.settled(start(2, "once", "add", "x")));
        assertEquals(List.of(), after.texts);
    }

    @Test
    void repeated_call_gets_its_stored_result_after_all_original_members_were_replaced() {
        replicateNotes("hot-standby");
        assertEquals(number("1"), cluster.settled(start(0, "old", "add", "x")));
        for (int i = 0; i < 3; i++) {
            cluster.join();
            cluster.crash(0);
        }
        assertEquals(number("1"), cluster.settled(start(0, "old", "add", "x")));
    }

    @Test
    void repeated_call_has_an_unknown_outcome_if_its_stored_result_was_evicted() {
        replicateNotes("active");
        cluster.settled(start(0, "large", "add", "x".repeat(1_000_000)));
        IntStream.range(0, 18).forEach(i -> cluster.settled(start(0, "all" + i, "all")));
        CompletableFuture<Object> repeated = start(0, "all0", "all");
        cluster.settle();
        cluster.tick(1);
        assertFails(OutcomeUnknownException.class, "no longer kept", () -> cluster.settled(repeated));
    }

    @Test
    void id_of_a_call_that_was_not_executed_can_be_used_again() {
        assertFails(NotExecutedException.class, "has ever had", () -> cluster.settled(start(2, "early", "add", "x")));
        replicateNotes("active");
        assertEquals(number("1"), cluster.settled(start(2, "early", "add", "x")));
    }

    @Test
    void endpoint_is_removed_when_its_object_is_unregistered_or_its_member_crashes() {
        Registration first = cluster.at(1)
                .replicate(Shop.class, "endpoint.1", new PlainShop())
                .stateless()
                .hotStandby();
        cluster.at(2)
                .replicate(Shop.class, "endpoint.2", new PlainShop())
                .stateless()
                .hotStandby();
        cluster.settle();
        first.close();
        cluster.settle();
        assertEquals(Set.of("endpoint.2"), cluster.at(0).list().keySet());
        cluster.crash(2);
        cluster.settle();
        assertEquals(Set.of(), cluster.at(0).list().keySet());
    }
}
