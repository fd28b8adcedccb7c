package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a callback which runs for too long is reported. */
class CallbacksTest {

    private final Callbacks callbacks = new Callbacks("orders", new CallingThread(), () -> 1 << 20);

    @Test
    void each_callback_that_runs_for_ten_seconds_causes_one_blocked_thread_warning() {
        List<Long> reported = new ArrayList<>();

        callbacks.execute(() -> watch(0, 9, reported));
        callbacks.execute(() -> watch(10, 40, reported));
        callbacks.execute(() -> watch(41, 60, reported));

        assertEquals(List.of(20L, 51L), reported);
    }

    @Test
    void idle_callback_thread_causes_no_blocked_thread_warning() {
        callbacks.warnIfBlocked(0);

        assertFalse(callbacks.warnIfBlocked(TimeUnit.HOURS.toNanos(1)));
    }

    private void watch(long fromSecond, long toSecond, List<Long> reported) {
        for (long second = fromSecond; second <= toSecond; second++) {
            if (callbacks.warnIfBlocked(TimeUnit.SECONDS.toNanos(second))) {
                reported.add(second);
            }
        }
    }

    static final class CallingThread implements Environment.TaskExecutor {

        @Override
        public boolean offer(Runnable task) {
            task.run();
            return true;
        }

        @Override
        public void close() {}
    }
}
