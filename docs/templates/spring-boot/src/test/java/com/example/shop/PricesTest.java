package com.example.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

@SpringBootTest
class PricesTest {

    @Test
    void price_that_was_set_can_be_read_back(@Autowired Prices prices) {
        prices.set("tea", 250);
        assertEquals(Map.of("tea", 250L), prices.all());
    }

    @Nested
    @ActiveProfiles("other")
    class AnotherContext {
        @Test
        void second_application_context_has_its_own_group(@Autowired Prices prices) {
            prices.set("coffee", 300);
            assertEquals(Map.of("coffee", 300L), prices.all());
        }
    }
}
