package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that small reads stay cheap. Their work is counted in the bytes that the calling thread allocates. */
class ReadCostTest {

    private static final long LIMIT_BYTES = 2048;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private Database database;

    @BeforeEach
    void set_up() {
        group = consort.group("a");
        database = group.get(Database.class);
    }

    @Test
    void size_of_a_queue_does_not_read_its_items() {
        WorkQueue<String> queue = WorkQueue.of(group, "q", String.class).local();
        queue.add("first");
        Transaction.Builder items = Transaction.builder();
        IntStream.range(0, 2000).forEach(i -> items.enqueue("objects.queues", Table.prefix("q"), new byte[1]));
        database.submit(items.build()).join();

        assertCheap(() -> assertEquals(2001, queue.size()));
    }

    @Test
    void size_of_a_map_does_not_list_the_other_tables() {
        IntStream.range(0, 200).forEach(i -> database.create("other" + i).join());
        var map = DistributedMap.of(group, "m", String.class, String.class).local();
        map.put("k", "v");

        assertCheap(() -> assertEquals(1, map.size()));
    }

    @Test
    void miss_in_a_map_without_a_table_does_not_scan_for_keys_of_other_types() {
        var map = DistributedMap.of(group, "m", String.class, String.class).local();

        assertCheap(() -> assertNull(map.get("k")));
    }

    private static void assertCheap(Runnable read) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The first call loads classes.
        read.run();
        int calls = 100;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < calls; i++) {
            read.run();
        }
        long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / calls;
        assertTrue(bytes < LIMIT_BYTES, "a call allocates " + bytes + " bytes");
    }
}
