package com.example.shop;

import java.util.Map;
import org.consort.Group;
import org.consort.objects.DistributedMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Carts {

    /** A shopping cart. A later version of the application may add and remove record components. */
    record Cart(String owner, int items) {}

    private final Map<String, Cart> carts;

    Carts(Group group) {
        carts = DistributedMap.of(group, "carts", String.class, Cart.class);
    }

    @GetMapping("/carts")
    Map<String, Cart> all() {
        return carts;
    }

    @PostMapping("/carts/{owner}")
    Cart addItem(@PathVariable String owner) {
        return carts.compute(owner, (same, cart) -> new Cart(owner, cart == null ? 1 : cart.items() + 1));
    }
}
