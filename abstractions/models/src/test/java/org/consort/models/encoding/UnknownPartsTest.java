package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class UnknownPartsTest {

    private static final PlainEncoding ENCODING = PlainEncoding.evolving(Optional.empty());

    record Item(String name, int discount) {}

    record Cart(List<Item> open, Set<Item> sent, Map<String, Item> gifts, long paid) {}

    record OldItem(String name) {}

    record OldCart(List<OldItem> open, Set<OldItem> sent, Map<String, OldItem> gifts) {}

    private static final Item TEA = new Item("tea", 1);
    private static final Item MORE_TEA = new Item("tea", 2);
    private static final Item CUP = new Item("cup", 3);
    private static final Item CARD = new Item("card", 4);

    /** Lets the old release change a cart of the new one. */
    private static Object changed(UnaryOperator<OldCart> change) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        ENCODING.write(new Cart(List.of(TEA, MORE_TEA, CUP), Set.of(), Map.of("ann", CARD), 99), Cart.class, stored);
        UnknownParts old = ENCODING.readForUpdate(stored.toByteArray(), OldCart.class);
        byte[] written = old.replaceWith(change.apply((OldCart) old.value()));
        return ENCODING.read(ByteBuffer.wrap(written), Cart.class);
    }

    @Test
    void inner_records_can_be_moved_and_removed() throws IOException {
        assertEquals(
                new Cart(List.of(), Set.of(CUP), Map.of("bob", CARD), 99),
                changed(cart -> new OldCart(
                        List.of(),
                        Set.of(cart.open().get(2)),
                        Map.of("bob", cart.gifts().get("ann")))));
    }

    @Test
    void records_that_look_equal_to_the_old_release_keep_their_own_components() throws IOException {
        assertEquals(
                new Cart(List.of(MORE_TEA, CUP), Set.of(), Map.of("ann", CARD), 99),
                changed(cart -> new OldCart(cart.open().subList(1, 3), cart.sent(), cart.gifts())));
        assertEquals(
                new Cart(List.of(new Item("tea", 0), TEA, MORE_TEA, CUP), Set.of(), Map.of("ann", CARD), 99),
                changed(cart -> {
                    cart.open().add(0, new OldItem("tea"));
                    return cart;
                }));
    }

    @Test
    void change_of_an_inner_record_with_unknown_components_is_refused() {
        var refusal = assertThrows(
                IllegalArgumentException.class,
                () -> changed(cart -> new OldCart(cart.open(), cart.sent(), Map.of("ann", new OldItem("cup")))));

        assertTrue(refusal.getMessage().contains("OldItem"), refusal.getMessage());
    }

    @Test
    void value_without_unknown_components_is_written_as_usual() throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        ENCODING.write(new OldCart(List.of(new OldItem("tea")), Set.of(), Map.of()), OldCart.class, stored);
        Cart next = new Cart(List.of(CUP), Set.of(), Map.of(), 1);
        ByteArrayOutputStream usual = new ByteArrayOutputStream();
        ENCODING.write(next, Cart.class, usual);

        assertArrayEquals(
                usual.toByteArray(),
                ENCODING.readForUpdate(stored.toByteArray(), Cart.class).replaceWith(next));
    }
}
