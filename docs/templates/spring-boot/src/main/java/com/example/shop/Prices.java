package com.example.shop;

import java.util.Map;
import org.consort.Group;
import org.consort.objects.DistributedMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Prices {

    private final Map<String, Long> prices;

    Prices(Group group) {
        prices = DistributedMap.of(group, "prices", String.class, Long.class);
    }

    @GetMapping("/prices")
    Map<String, Long> all() {
        return prices;
    }

    @PutMapping("/prices/{product}/{cents}")
    void set(@PathVariable String product, @PathVariable long cents) {
        prices.put(product, cents);
    }
}
