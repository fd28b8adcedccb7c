package org.consort.services.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Proxy;
import java.math.MathContext;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FieldHashesTest {

    @SuppressWarnings("UnusedVariable") // FieldHashes reads the fields by reflection.
    private static final class Holder {
        Object value;
        transient Object ignored = new AtomicInteger(System.identityHashCode(this));

        Holder(Object value) {
            this.value = value;
        }
    }

    /**
     * A configuration annotation. It is not public, so the JDK defines its proxy classes in the annotation's own
     * package.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Configuration {
        String currency();
    }

    @Configuration(currency = "EUR")
    private interface Europe {}

    @Configuration(currency = "USD")
    private interface America {}

    private static final class Blocked extends LinkedHashSet<String> {
        private static final long serialVersionUID = 1L;

        Blocked(String customer) {
            super(List.of(customer));
        }
    }

    private static Map<String, Long> hashes(Object value) {
        return FieldHashes.of(new Holder(value), path -> true);
    }

    static Stream<IntFunction<Object>> values() {
        return Stream.of(
                n -> n,
                n -> "region " + n,
                n -> Path.of("rules-" + n),
                n -> LocalDate.ofEpochDay(n),
                n -> Pattern.compile("a{" + n + "}"),
                n -> Thread.State.values()[n],
                n -> new int[] {n},
                n -> new String[] {"region " + n},
                n -> (n == 1 ? Europe.class : America.class).getAnnotation(Configuration.class),
                n -> List.of(n, 3 - n),
                n -> Set.of("blocked " + n),
                n -> new Blocked("customer " + n),
                n -> Map.of("tea", n, "milk", 3 - n),
                n -> Optional.of("EUR" + n),
                MathContext::new,
                n -> Clock.system(ZoneOffset.ofHours(n)),
                n -> DateTimeFormatter.ofPattern("y".repeat(n)),
                n -> new AtomicReference<>("mode " + n),
                n -> new Holder(List.of(new Holder(n))),
                n -> (IntPredicate) quantity -> quantity < n);
    }

    @ParameterizedTest
    @MethodSource("values")
    void equal_field_values_have_equal_hashes_and_different_values_have_different_hashes(IntFunction<Object> value) {
        assertEquals(hashes(value.apply(1)), hashes(value.apply(1)));
        assertNotEquals(hashes(value.apply(1)), hashes(value.apply(2)));
    }

    @Test
    void equal_sets_have_equal_hashes_regardless_of_iteration_order() {
        assertEquals(hashes(new LinkedHashSet<>(List.of("a", "b"))), hashes(new LinkedHashSet<>(List.of("b", "a"))));
    }

    @Test
    void each_field_of_a_nested_object_has_its_own_hash() {
        assertEquals(
                Set.of("this.value", "this.value.value"), hashes(new Holder(1)).keySet());
    }

    @Test
    void counters_are_not_compared() {
        assertEquals(hashes(new AtomicInteger(1)), hashes(new AtomicInteger(2)));
    }

    @Test
    void dynamic_proxies_of_different_classes_have_equal_hashes() {
        assertEquals(hashes(proxyOf(Europe.class)), hashes(proxyOf(America.class)));
    }

    /**
     * Returns a dynamic proxy. The proxy's class name contains a number that depends on how many proxy classes the JVM
     * has defined before.
     */
    private static Object proxyOf(Class<?> type) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> 0);
    }

    @Test
    void hashing_terminates_for_reference_cycles_and_very_long_chains() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        Holder chain = new Holder(cycle);
        for (int links = 0; links < 100_000; links++) {
            chain = new Holder(chain);
        }

        assertEquals(Set.of("this.value"), hashes(List.of(cycle, chain)).keySet());
    }

    @Test
    void hashing_does_not_read_the_elements_of_a_collection_that_the_application_implements() {
        List<Object> remote = new AbstractList<>() {
            @Override
            public Object get(int index) {
                throw new AssertionError("read");
            }

            @Override
            public int size() {
                throw new AssertionError("read");
            }
        };

        assertTrue(hashes(remote).containsKey("this.value"));
    }
}
