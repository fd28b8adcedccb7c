package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import org.consort.testkit.abstraction.RecordingContext;
import org.junit.jupiter.api.Test;

class ExpiryTimersTest {

    private final PriorityQueue<Long> alarms = new PriorityQueue<>();
    private final RecordingContext context =
            new RecordingContext(TestLog.of("a").get("a").group()) {
                @Override
                public void callAfter(long delayNanos, long token) {
                    alarms.add(nanoTime() + delayNanos);
                }
            };
    private final ExpiryTimers timers = new ExpiryTimers(context);

    @Test
    void each_change_is_due_exactly_at_its_last_deadline_unless_that_was_cancelled() {
        Random random = new Random(1);
        Map<Long, Long> deadlines = new HashMap<>();
        for (long now = 0; now < 20_000; now++) {
            Set<Long> due = new HashSet<>();
            while (!alarms.isEmpty() && alarms.peek() <= now) {
                alarms.remove();
                due.addAll(timers.alarm());
            }
            Set<Long> before = new HashSet<>(deadlines.keySet());
            deadlines.values().removeIf(deadline -> deadline == context.nanoTime());
            before.removeAll(deadlines.keySet());
            assertEquals(before, due);

            long change = random.nextInt(20);
            if (random.nextBoolean()) {
                long delay = 1L + random.nextInt(100);
                timers.start(change, delay);
                deadlines.put(change, now + delay);
            } else {
                timers.cancel(change);
                deadlines.remove(change);
            }
            context.advanceClocks(Duration.ofNanos(1));
        }
    }
}
