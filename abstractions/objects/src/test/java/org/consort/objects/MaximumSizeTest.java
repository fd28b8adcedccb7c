package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MaximumSizeTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private DistributedMap<Integer, Integer> map;
    private DistributedMap<Integer, Integer> cache;

    @BeforeEach
    void open() {
        map = DistributedMap.of(consort.group("a"), "m", Integer.class, Integer.class);
        cache = map.withMaximumSize(2);
    }

    @Test
    void every_kind_of_write_evicts_the_least_recently_written_entry_and_no_permanent_one()
            throws InterruptedException {
        map.put(0, 0);
        cache.put(1, 1);
        cache.putIfAbsent(2, 2);
        BlockingQueue<String> expired = new LinkedBlockingQueue<>();
        map.watch(change -> {
            if (change.kind() == MapChange.Kind.EXPIRED) {
                expired.add(change.key() + "=" + change.previous().orElseThrow());
            }
        });

        map.merge(1, 10, Integer::sum);
        cache.compute(3, (key, old) -> 3);
        cache.withTimeToLive(Duration.ofDays(1)).local().putIfAbsentAsync(4, 4);
        cache.replaceAsync(3, 3, 30);
        cache.putAsync(5, 5);

        assertEquals("2=2", Caller.next(expired));
        assertEquals("1=11", Caller.next(expired));
        assertEquals(3, map.size());
        assertEquals(0, map.get(0));
    }

    @Test
    void batches_keep_the_size_and_a_write_without_the_view_is_never_evicted() {
        cache = map.withMaximumSize(100);
        Map<Integer, Integer> many = new TreeMap<>();
        IntStream.range(0, 1_000).forEach(i -> many.put(i, i));

        cache.putAll(many);
        assertEquals(100, map.size());
        many.forEach(cache::putAsync);
        assertEquals(100, map.size());

        map.put(-1, -1);
        map.withMaximumSize(1).put(-2, -2);
        map.put(-3, -3);
        assertEquals(Set.of(-1, -2, -3), map.keySet());
        assertThrows(IllegalArgumentException.class, () -> map.withMaximumSize(0));
    }
}
