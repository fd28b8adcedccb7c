package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NumberMapTest {

    private final Random random = new Random(1);

    @Test
    void joins_and_compares_as_tree_maps_do() {
        for (int i = 0; i < 2000; i++) {
            Map<String, Long> one = randomMap();
            Map<String, Long> two = randomMap();
            Map<String, Long> joined = new TreeMap<>(one);
            two.forEach((name, number) -> joined.merge(name, number, Math::max));
            NumberMap first = NumberMap.of(one);
            NumberMap second = NumberMap.of(two);

            assertEquals(
                    List.copyOf(joined.entrySet()),
                    List.copyOf(first.join(second).entrySet()));
            assertEquals(one, first);
            assertEquals(one.equals(two), first.equals(second));
            assertEquals(
                    one.keySet().stream().filter(name -> !two.containsKey(name)).toList(),
                    first.namesMissingFrom(second));
            assertEquals(
                    one.entrySet().stream()
                            .filter(entry -> two.getOrDefault(entry.getKey(), Long.MIN_VALUE) < entry.getValue())
                            .count(),
                    first.beyond(second));
        }
    }

    private Map<String, Long> randomMap() {
        Map<String, Long> map = new TreeMap<>();
        for (int left = random.nextInt(12); left > 0; left--) {
            map.put("n" + random.nextInt(8), random.nextLong(-1, 2));
        }
        return map;
    }
}
