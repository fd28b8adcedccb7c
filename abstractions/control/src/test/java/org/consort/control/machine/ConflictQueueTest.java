package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConflictQueueTest {

    /** An item, with one bit for each of its resources and each of its targets. */
    private record Item(int number, String type, int resources, int targets) {}

    private int comparisons;
    private final ConflictQueue<Item> queue = new ConflictQueue<>((earlier, later) -> {
        comparisons++;
        return (earlier.targets() & later.targets()) != 0;
    });

    @Test
    void item_is_not_compared_with_the_whole_backlog_of_its_resource() {
        List<Item> items =
                IntStream.range(0, 1000).mapToObj(i -> new Item(i, "t", 1, 1)).toList();

        items.forEach(this::add);
        items.forEach(queue::remove);

        assertTrue(comparisons <= items.size(), comparisons + " comparisons");
    }

    @Test
    void item_is_not_compared_with_the_items_of_other_resources_or_types() {
        for (int i = 0; i < 1000; i++) {
            assertTrue(queue.add(new Item(i, "t", 0, 1), new ChangeScope("t", Set.of("resource" + i))));
            assertTrue(add(new Item(i, "type" + i, 0, 1)));
        }

        assertEquals(0, comparisons);
    }

    @Test
    void items_proceed_in_order_as_soon_as_no_earlier_item_conflicts_whatever_the_order_of_removal() {
        Random random = new Random(1);
        List<Item> present = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            if (random.nextInt(20) >= present.size()) {
                int resources = random.nextInt(64) & random.nextInt(1, 64);
                Item item = new Item(step, String.valueOf(random.nextInt(3)), resources, random.nextInt(8));
                present.add(item);
                assertEquals(unblocked(present).contains(item), add(item));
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

    /** Some resources have the name of a type, which must make no difference. */
    private boolean add(Item item) {
        Set<String> resources = IntStream.range(0, Integer.SIZE)
                .filter(bit -> (item.resources() >> bit & 1) != 0)
                .mapToObj(String::valueOf)
                .collect(Collectors.toSet());
        return queue.add(item, new ChangeScope(item.type(), resources));
    }

    private static List<Item> unblocked(List<Item> items) {
        return items.stream()
                .filter(item ->
                        items.stream().noneMatch(other -> other.number() < item.number() && conflict(other, item)))
                .toList();
    }

    private static boolean conflict(Item one, Item two) {
        boolean isWholeType = one.resources() == 0 || two.resources() == 0;
        boolean overlaps = isWholeType ? one.type().equals(two.type()) : (one.resources() & two.resources()) != 0;
        return overlaps && (one.targets() & two.targets()) != 0;
    }
}
