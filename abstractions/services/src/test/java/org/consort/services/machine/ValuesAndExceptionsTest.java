package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.consort.OutcomeUnknownException;
import org.consort.service.ServiceInvocationException;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;

/** Tests that arguments, results and exceptions arrive as they were sent, or not at all. */
public class ValuesAndExceptionsTest {

    public static class Order {
        public String item = "tea";
    }

    public static class Gift extends Order {
        public String wrapping = "red";
    }

    static class Declined extends IOException {
        private static final long serialVersionUID = 1L;
        int code;

        Declined(String message) {
            super(message);
        }
    }

    static final class NoOrder extends Declined {
        private static final long serialVersionUID = 1L;
        final String id;

        NoOrder(String id) {
            super("no order " + id + "!");
            this.id = id;
        }
    }

    static final class SoldOut extends IOException {
        private static final long serialVersionUID = 1L;
        final Object shelf = "any type";
    }

    interface Shop {
        CompletableFuture<Map<String, Set<Integer>>> echo(Map<String, Set<Integer>> value);

        CompletableFuture<Order> wrap(Order order);

        CompletableFuture<Void> declared() throws IOException;

        CompletableFuture<Void> undeclared();
    }

    private final class PlainShop implements Shop {
        UnaryOperator<Map<String, Set<Integer>>> change = UnaryOperator.identity();

        @Override
        public CompletableFuture<Map<String, Set<Integer>>> echo(Map<String, Set<Integer>> value) {
            return CompletableFuture.completedFuture(change.apply(value));
        }

        @Override
        public CompletableFuture<Order> wrap(Order order) {
            return CompletableFuture.completedFuture(new Gift());
        }

        @Override
        public CompletableFuture<Void> declared() {
            return undeclared();
        }

        @Override
        public CompletableFuture<Void> undeclared() {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private final Cluster cluster = new Cluster(2);
    private final List<PlainShop> objects = List.of(new PlainShop(), new PlainShop());
    private Exception failure = new IOException();

    private Shop start(String name, String algorithm) {
        for (int at = 0; at < objects.size(); at++) {
            cluster.at(at)
                    .replicate(Shop.class, name, objects.get(at))
                    .stateless()
                    .using(algorithm);
        }
        cluster.settle();
        return cluster.at(0).proxy(Shop.class, name);
    }

    private Throwable received(Exception thrown) throws IOException {
        failure = thrown;
        return cluster.failure(cluster.at(0).proxy(Shop.class, "shop").declared());
    }

    @Test
    void sets_and_maps_keep_their_order_and_replicas_do_not_compare_it() {
        Shop shop = start("shop", ServiceSpec.ACTIVE);
        objects.get(1).change = Map::copyOf;
        Map<String, Set<Integer>> sent = new LinkedHashMap<>();
        sent.put("zoe", new LinkedHashSet<>(List.of(300, -1, 2)));
        sent.put("al", Set.of());

        assertEquals(
                "{zoe=[300, -1, 2], al=[]}",
                cluster.settled(shop.echo(Collections.unmodifiableMap(sent))).toString());
        assertEquals(0, cluster.at(0).list().get("shop").mismatches());
    }

    @Test
    void subclass_of_a_dto_is_refused_as_an_argument_and_as_a_result() {
        Shop shop = start("shop", ServiceSpec.ACTIVE);

        for (Order order : List.of(new Gift(), new Order())) {
            Exception refusal = assertThrows(RuntimeException.class, () -> cluster.settled(shop.wrap(order)));
            assertTrue(refusal.toString().contains("'wrapping' would be lost"), refusal.toString());
        }
    }

    @Test
    void declared_exception_keeps_its_class_its_message_and_its_fields() throws IOException {
        start("shop", ServiceSpec.ACTIVE);
        NoOrder thrown = new NoOrder("17");
        thrown.code = 42;

        NoOrder copy = assertInstanceOf(NoOrder.class, received(thrown));

        assertEquals(List.of("no order 17!", "17", 42), List.of(copy.getMessage(), copy.id, copy.code));
        assertInstanceOf(FileNotFoundException.class, received(new FileNotFoundException("menu")));
    }

    @Test
    void exception_says_which_of_its_fields_could_not_be_sent() throws IOException {
        start("shop", ServiceSpec.HOT_STANDBY);

        Throwable copy = assertInstanceOf(SoldOut.class, received(new SoldOut()));

        assertTrue(copy.getSuppressed()[0].getMessage().contains("SoldOut.shelf"));
    }

    @Test
    void only_an_endpoint_passes_on_undeclared_exceptions_except_for_those_of_consort() {
        Shop service = start("shop", ServiceSpec.HOT_STANDBY);
        // A call with an ID goes through the log, so it needs no network.
        Shop endpoint = start(ServiceSpec.ENDPOINT_PREFIX + "shop", ServiceSpec.HOT_STANDBY);

        failure = new Declined("no");
        assertInstanceOf(ServiceInvocationException.class, cluster.failure(service.undeclared()));
        assertInstanceOf(
                Declined.class, cluster.failure(Services.withId(endpoint, "1").undeclared()));
        failure = new OutcomeUnknownException("of a nested call");
        assertInstanceOf(
                ServiceInvocationException.class,
                cluster.failure(Services.withId(endpoint, "2").undeclared()));
    }
}
