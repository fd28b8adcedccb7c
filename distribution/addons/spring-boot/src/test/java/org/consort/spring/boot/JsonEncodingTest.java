package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.objects.DistributedMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

class JsonEncodingTest {

    @AutoClose
    private final Applications applications = new Applications();

    /**
     * This mapper and the one for Jackson 3 both enable default typing, which lets the stored bytes choose any class to
     * instantiate.
     */
    static class Jackson2 {
        @Bean
        com.fasterxml.jackson.databind.ObjectMapper mapper() {
            var any = com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator.instance;
            return new com.fasterxml.jackson.databind.ObjectMapper().activateDefaultTyping(any);
        }
    }

    static class Jackson3 {
        @Bean
        JsonMapper mapper() {
            var any = BasicPolymorphicTypeValidator.builder()
                    .allowIfBaseType(Object.class)
                    .build();
            return JsonMapper.builder()
                    .activateDefaultTyping(any, DefaultTyping.JAVA_LANG_OBJECT)
                    .build();
        }
    }

    static class Old {
        public static class Cart {
            private String owner;

            public String getOwner() {
                return owner;
            }

            public void setOwner(String owner) {
                this.owner = owner;
            }
        }

        record Order(long id) {}

        public static class Shop {
            @JsonAlias("title")
            public String name;

            public Cart cart;
        }
    }

    static class New {
        public static class Cart extends Old.Cart {
            private URI shop;

            public URI getShop() {
                return shop;
            }

            public void setShop(URI shop) {
                this.shop = shop;
            }
        }

        record Order(long id, Map<String, Object> notes) {}

        public static class Shop {
            public String title;
            public Cart cart = new Cart();
        }
    }

    public static class Basket extends Old.Cart {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    public static class ByClass extends Old.Cart {}

    public static class WithClass {
        public Class<?> type = String.class;
    }

    public static class WithClassKey {
        public Map<Class<?>, Integer> counts = Map.of(String.class, 1);
    }

    @ParameterizedTest
    @ValueSource(classes = {Jackson2.class, Jackson3.class})
    void bean_stored_as_json_can_gain_properties_and_supports_conditional_replace_without_equals(Class<?> mapper) {
        Group group = applications.start("", mapper).getBean(Group.class);
        var before = DistributedMap.of(group, "carts", String.class, Old.Cart.class);
        var after = DistributedMap.of(group, "carts", String.class, New.Cart.class);
        New.Cart cart = new New.Cart();
        cart.setOwner("ann");
        cart.setShop(URI.create("urn:shop"));

        after.put("k", cart);
        assertEquals(cart.getShop(), after.get("k").getShop());
        assertTrue(before.replace("k", before.get("k"), before.get("k")));
        assertEquals("ann", after.get("k").getOwner());
        assertEquals(cart.getShop(), after.get("k").getShop());
        assertRefused(
                "Basket",
                () -> DistributedMap.of(group, "carts", String.class, Basket.class)
                        .get("k"));
        assertRefused("'notes'", () -> DistributedMap.of(group, "keys", New.Order.class, String.class));
    }

    @ParameterizedTest
    @ValueSource(classes = {Jackson2.class, Jackson3.class})
    void update_keeps_unknown_properties_drops_aliases_and_refuses_to_change_an_inner_bean_that_has_some(
            Class<?> mapper) {
        Group group = applications.start("", mapper).getBean(Group.class);
        var before = DistributedMap.of(group, "shops", String.class, Old.Shop.class);
        var after = DistributedMap.of(group, "shops", String.class, New.Shop.class);
        New.Shop shop = new New.Shop();
        shop.title = "first";
        shop.cart.setShop(URI.create("urn:shop"));
        after.put("k", shop);

        before.compute("k", (key, old) -> {
            old.name = "second";
            return old;
        });

        assertEquals("second", before.get("k").name);
        assertEquals(shop.cart.getShop(), after.get("k").cart.getShop());
        assertRefused(
                "'cart'",
                () -> before.compute("k", (key, old) -> {
                    old.cart.setOwner("bob");
                    return old;
                }));
    }

    @ParameterizedTest
    @ValueSource(classes = {Jackson2.class, Jackson3.class})
    void record_can_gain_a_json_encoded_component_and_stored_bytes_cannot_choose_a_class(Class<?> mapper) {
        Group group = applications.start("", mapper).getBean(Group.class);
        var before = DistributedMap.of(group, "orders", String.class, Old.Order.class);
        var after = DistributedMap.of(group, "orders", String.class, New.Order.class);

        before.put("k", new Old.Order(1));
        assertEquals(
                new New.Order(1, Map.of()), after.put("k", new New.Order(2, Map.of("a", List.of(URI.create("x"))))));
        assertEquals(Map.of("a", List.of("x")), after.get("k").notes());
        assertEquals(new Old.Order(2), before.get("k"));
        assertRefused(
                "ByClass",
                () -> DistributedMap.of(group, "c", String.class, ByClass.class).put("k", new ByClass()));
        assertRefused(
                "must not choose a class",
                () -> DistributedMap.of(group, "w", String.class, WithClass.class)
                        .put("k", new WithClass()));
        assertRefused(
                "must not choose a class",
                () -> DistributedMap.of(group, "x", String.class, WithClassKey.class)
                        .put("k", new WithClassKey()));
    }

    static class Counted {
        public static class Stock {
            public int level = 2;
        }
    }

    static class Named {
        public static class Stock {
            public Thread.State level;
        }
    }

    public static class ReadOnly {
        private int count;

        public int getTwice() {
            return 2 * count;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Jackson2.class, Jackson3.class})
    void values_that_would_change_type_or_lose_data_in_json_are_rejected(Class<?> mapper) {
        Group group = applications.start("", mapper).getBean(Group.class);
        DistributedMap.of(group, "s", String.class, Counted.Stock.class).put("k", new Counted.Stock());
        ReadOnly partly = new ReadOnly();
        partly.count = 1;

        assertRefused(
                "$.level",
                () -> DistributedMap.of(group, "s", String.class, Named.Stock.class)
                        .get("k"));
        assertRefused(
                "$.twice",
                () -> DistributedMap.of(group, "r", String.class, ReadOnly.class)
                        .put("k", partly));
        assertRefused(
                "Basket",
                () -> DistributedMap.of(group, "c", String.class, Old.Cart.class)
                        .put("k", new Basket()));
    }

    @Test
    void without_a_jackson_mapper_a_bean_type_is_rejected_with_advice_to_add_one() {
        Group group = applications.start("").getBean(Group.class);

        assertRefused(
                "spring-boot-starter-json", () -> DistributedMap.of(group, "carts", String.class, Old.Cart.class));
    }

    private static void assertRefused(String text, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }
}
