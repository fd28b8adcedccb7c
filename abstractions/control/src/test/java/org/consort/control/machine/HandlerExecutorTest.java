package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.junit.jupiter.api.Test;

class HandlerExecutorTest {

    @Test
    void handler_calls_with_the_same_key_run_sequentially_in_order_on_a_thread_pool() throws InterruptedException {
        int steps = 4_000;
        int keys = 5;
        ExecutorService workers = Executors.newFixedThreadPool(4);
        HandlerExecutor executor = new HandlerExecutor();
        CountDownLatch done = new CountDownLatch(steps);
        AtomicIntegerArray running = new AtomicIntegerArray(keys);
        List<List<Integer>> order = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            // Not synchronized on purpose: only the executor serializes the accesses.
            order.add(new ArrayList<>());
        }
        for (int i = 0; i < steps; i++) {
            int number = i;
            int key = i % keys;
            executor.post(
                    new ChangeScope("type", Set.of("key" + key)),
                    () -> {
                        order.get(key).add(running.incrementAndGet(key) == 1 ? number : -1);
                        running.decrementAndGet(key);
                        done.countDown();
                    },
                    workers::execute);
            if (i % 500 == 0) {
                executor.help();
            }
        }
        assertTrue(executor.unfinished() <= steps);
        assertTrue(done.await(60, TimeUnit.SECONDS));
        workers.shutdown();
        for (int key = 0; key < keys; key++) {
            int offset = key;
            List<Integer> seen = order.get(key);
            assertEquals(steps / keys, seen.size());
            for (int i = 0; i < seen.size(); i++) {
                assertEquals(i * keys + offset, seen.get(i));
            }
        }
    }

    @Test
    void service_loader_finds_the_model_and_a_misspelled_setting_gets_a_suggestion() {
        ModelFactory factory = ServiceLoader.load(ModelFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(f -> f.name().equals("control"))
                .findFirst()
                .orElseThrow();
        Group group = TestLog.of("a").get("a").group();
        Settings good = new Settings("group g, control", Map.of("history.records", "100"));
        Settings bad = new Settings("group g, control", Map.of("history.record", "1"));

        assertInstanceOf(factory.type(), factory.create(good, group).api());
        String why = assertThrows(IllegalArgumentException.class, () -> factory.create(bad, group))
                .toString();
        assertTrue(why.contains("closest match: 'history.records'"), why);
    }
}
