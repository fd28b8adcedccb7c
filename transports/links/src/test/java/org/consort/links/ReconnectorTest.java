package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.junit.jupiter.api.Test;

/**
 * Tests the delays between attempts to reconnect to a member. The event loop is a fake that only records the scheduled
 * tasks and their delays.
 */
class ReconnectorTest {

    private static final long PROBE_NANOS = 1_000_000_000;
    private static final long MILLI = 1_000_000;

    private final Loop loop = new Loop();
    private final Owner owner = new Owner();
    private final Reconnector reconnector = new Reconnector(
            new EventLoopThread(loop, new NoWork()),
            new TransportCounters(),
            new Reconnector.Target("nowhere:1", PROBE_NANOS, outcome -> new Refused(outcome)),
            owner);

    @Test
    void peer_not_known_to_be_dead_gets_a_few_fast_retries_with_exponential_backoff() {
        reconnector.dialEagerly();
        for (int i = 0; i < 7; i++) {
            loop.runNext();
        }
        assertEquals(
                List.of(0L, MILLI, 2 * MILLI, 4 * MILLI, 8 * MILLI, 16 * MILLI, PROBE_NANOS, PROBE_NANOS), loop.delays);
    }

    @Test
    void peer_known_to_be_dead_is_retried_only_at_the_normal_probe_interval() {
        owner.knows = true;
        reconnector.dialEagerly();
        loop.runNext();
        loop.runNext();
        assertEquals(List.of(0L, PROBE_NANOS, PROBE_NANOS), loop.delays);
    }

    private final class Owner implements Reconnector.Owner {
        boolean knows;

        @Override
        public void refused(ConnectFailure refusal, Optional<MemberId> who, String why) {
            if (knows) {
                reconnector.reconnectSlowly();
            }
        }

        @Override
        public void up(OutboundLink link) {}

        @Override
        public void down(String why, boolean goodbye) {}

        @Override
        public void writable() {}
    }

    private record Refused(DialAttempt.Outcome outcome) implements DialAttempt {
        @Override
        public void start() {
            outcome.failed(ConnectFailure.NOBODY, Optional.empty(), "nobody listens");
        }

        @Override
        public void cancel() {}
    }

    private static final class Loop implements LinkEventLoop {
        /** The delays of all tasks that were not cancelled. */
        final List<Long> delays = new ArrayList<>();

        final List<Runnable> waiting = new ArrayList<>();

        void runNext() {
            waiting.remove(0).run();
        }

        @Override
        public ScheduledTask schedule(Runnable task, long inNanos) {
            Runnable once = task::run;
            waiting.add(once);
            delays.add(inNanos);
            return () -> {
                if (waiting.remove(once)) {
                    delays.remove(delays.size() - 1);
                }
            };
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void atEnd(Runnable end) {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    private static final class NoWork implements EventLoopThread.Work {
        @Override
        public void abandon() {}

        @Override
        public void run(Runnable task) {}

        @Override
        public void burstEnd() {}

        @Override
        public void deadline(long nowNanos) {}
    }
}
