package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConflictQueueTest {

    /** An item, with one bit for each of its resources. */
    private record Item(int number, int resources) {}

    private int comparisons;
    private final ConflictQueue<Item> queue = new ConflictQueue<>((earlier, later) -> {
        comparisons++;
        return conflict(earlier, later);
    });

    @Test
    void item_is_not_compared_with_the_whole_backlog_of_its_resource() {
        List<Item> items =
                IntStream.range(0, 1000).mapToObj(i -> new Item(i, 1)).toList();

        items.forEach(queue::add);
        items.forEach(queue::remove);

        assertTrue(comparisons <= items.size(), comparisons + " comparisons");
    }

    @Test
    void items_proceed_in_order_as_soon_as_no_earlier_item_conflicts_whatever_the_order_of_removal() {
        Random random = new Random(1);
        List<Item> present = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            if (random.nextInt(20) >= present.size()) {
                Item item = new Item(step, random.nextInt(64) & random.nextInt(1, 64));
                present.add(item);
                assertEquals(unblocked(present).contains(item), queue.add(item));
            } else {
                List<Item> before = unblocked(present);
                Item removed = present.remove(random.nextInt(present.size()));
                List<Item> freed = unblocked(present).stream()
                        .filter(item -> !before.contains(item))
                        .toList();
                assertEquals(freed, queue.remove(removed));
            }
        }
    }

    private static List<Item> unblocked(List<Item> items) {
        return items.stream()
                .filter(item ->
                        items.stream().noneMatch(other -> other.number() < item.number() && conflict(other, item)))
                .toList();
    }

    private static boolean conflict(Item one, Item two) {
        return (one.resources() & two.resources()) != 0;
    }
}
