package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.consort.models.encoding.PlainEncoding;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceMethod;
import org.junit.jupiter.api.Test;

/**
 * Tests service interfaces that extend other interfaces: type variables, bridge methods, default methods, and methods
 * that are inherited twice.
 */
class ServiceInterfaceTest {

    record Order(String customer, int amount) {}

    /** The exception type that {@code OrderRepository} binds to the type variable in a {@code throws} clause. */
    static final class UnpaidException extends Exception {
        private static final long serialVersionUID = 1L;

        private UnpaidException(String message) {
            super(message);
        }
    }

    interface Source<T, E extends Exception> {
        T get() throws E;
    }

    interface Repository<T, K> {
        CompletableFuture<Integer> put(K key, T value);

        CompletionStage<Optional<T>> find(K key);

        CompletionStage<? extends Map<K, List<T>>> all();

        default CompletableFuture<Integer> putTwice(K key, T value) {
            put(key, value);
            return put(key, value);
        }
    }

    interface OrderRepository extends Repository<Order, String>, Source<CompletableFuture<Integer>, UnpaidException> {
        @Override
        CompletableFuture<Optional<Order>> find(String key);

        @Override
        CompletableFuture<Map<String, List<Order>>> all();

        /** Redeclared on purpose: a proxy handles {@code equals} locally instead of calling the service. */
        @Override
        boolean equals(Object other);
    }

    private static final class Orders implements OrderRepository {
        private final Map<String, List<Order>> all = new TreeMap<>();

        @Override
        public CompletableFuture<Integer> put(String key, Order order) {
            all.merge(key, List.of(order), (one, other) -> List.of(one.get(0), order));
            return CompletableFuture.completedFuture(all.get(key).size());
        }

        @Override
        public CompletableFuture<Optional<Order>> find(String key) {
            return CompletableFuture.completedFuture(
                    Optional.ofNullable(all.get(key)).map(orders -> orders.get(0)));
        }

        @Override
        public CompletableFuture<Map<String, List<Order>>> all() {
            return CompletableFuture.completedFuture(all);
        }

        @Override
        public CompletableFuture<Integer> get() throws UnpaidException {
            throw new UnpaidException("2 orders");
        }
    }

    @Test
    void proxy_can_be_used_through_any_superinterface_of_the_service_interface() throws Exception {
        Cluster cluster = new Cluster(2);
        cluster.at(0)
                .replicate(OrderRepository.class, "orders", new Orders())
                .stateless()
                .active();
        cluster.settle();
        OrderRepository orders = cluster.at(1).proxy(OrderRepository.class, "orders");
        Repository<Order, String> repository = orders;
        Order order = new Order("ann", 5);

        assertEquals(1, cluster.settled(orders.put("a", order)));
        assertEquals(2, cluster.settled(repository.putTwice("a", order)));
        assertEquals(Optional.of(order), cluster.settled(orders.find("a")));
        assertEquals(Optional.of(order), cluster.settled(repository.find("a").toCompletableFuture()));
        assertEquals(
                Map.of("a", List.of(order, order)),
                cluster.settled(repository.all().toCompletableFuture()));
        CompletableFuture<Integer> unpaid = orders.get();
        cluster.settle();
        assertInstanceOf(
                UnpaidException.class,
                assertThrows(CompletionException.class, unpaid::join).getCause());
    }

    interface Sized {
        Number size();
    }

    interface Counted {
        Integer size();
    }

    interface Both extends Sized, Counted {}

    interface Again extends Counted, Sized, Both {
        <T extends Order> int add(T order);
    }

    @Test
    void a_method_that_is_inherited_twice_is_one_method_with_the_most_specific_result() {
        for (Class<?> type : List.of(Both.class, Again.class)) {
            ServiceInterface methods = new ServiceInterface(type);
            methods.check(new PlainEncoding());
            List<ServiceMethod> sizes = methods.methods().stream()
                    .filter(method -> method.signature().equals("size()"))
                    .toList();
            assertEquals(1, sizes.size());
            assertEquals(Integer.class, sizes.get(0).resultType());
        }
    }

    interface Generic {
        <T extends Serializable> void put(T value);
    }

    interface Endless {
        @SuppressWarnings("rawtypes")
        CompletableFuture run();
    }

    @Test
    void unsupported_method_is_rejected_with_its_name_and_a_suggested_fix() {
        assertEquals(
                "method " + Repository.class.getName() + ".all(): type java.lang.Object can't be encoded",
                refusal(Repository.class).split(": use")[0]);
        assertTrue(refusal(Repository.class)
                .endsWith("Repository is generic: use an interface that extends it with concrete types"));
        assertTrue(refusal(Generic.class).contains(".put(java.io.Serializable): type java.io.Serializable can't be"));
        assertTrue(refusal(Endless.class).contains(".run(): ")
                && refusal(Endless.class).contains("declare Complet"));
    }

    private static String refusal(Class<?> type) {
        return assertThrows(
                        IllegalArgumentException.class,
                        () -> new Cluster(1).at(0).proxy(type, "orders"))
                .getMessage();
    }

    /** Declares {@code next} with a wildcard result type. */
    public interface AnyNumber {
        CompletableFuture<? extends Number> next();
    }

    /** Declares {@code next} with a concrete result type. */
    public interface LongNumber {
        CompletableFuture<Long> next();
    }

    /** Inherits {@code next} twice, and lists the less specific interface first. */
    public interface BothNumbers extends AnyNumber, LongNumber {}

    @Test
    void most_specific_result_type_is_used_regardless_of_the_order_of_the_superinterfaces() {
        assertEquals(
                Long.class,
                new ServiceInterface(BothNumbers.class)
                        .methods()
                        .iterator()
                        .next()
                        .resultType());
    }
}
