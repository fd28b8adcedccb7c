package org.consort.links;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * A fake network: an event loop in virtual time, and connection attempts that complete after one round trip unless
 * their SYN packet is lost.
 */
final class FakeNetwork implements LinkEventLoop {

    static final long MILLI = 1_000_000;

    final List<Attempt> attempts = new ArrayList<>();
    long roundTripMillis = 1;
    boolean isCut;
    boolean refuses;

    private final List<Timer> timers = new ArrayList<>();
    private long nowNanos;

    private record Timer(long atNanos, Runnable task) {}

    final class Attempt implements DialAttempt {
        final Outcome outcome;
        boolean isOpen;

        Attempt(Outcome outcome) {
            this.outcome = outcome;
        }

        @Override
        public void start() {
            isOpen = true;
            attempts.add(this);
            outcome.connecting(InetSocketAddress.createUnresolved("peer", 1));
            if (!isCut) {
                schedule(this::answer, roundTripMillis * MILLI);
            }
        }

        private void answer() {
            if (isOpen && refuses) {
                isOpen = false;
                outcome.failed(ConnectFailure.NOBODY, Optional.empty(), "refused");
            } else if (isOpen) {
                outcome.connected();
            }
        }

        @Override
        public void cancel() {
            isOpen = false;
        }
    }

    DialAttempt dial(DialAttempt.Outcome outcome) {
        return new Attempt(outcome);
    }

    List<Attempt> open() {
        return attempts.stream().filter(attempt -> attempt.isOpen).toList();
    }

    /** Advances the clock without running any timers, which simulates a pause of this process. */
    void skip(long millis) {
        nowNanos += millis * MILLI;
    }

    void run(long millis) {
        long endNanos = nowNanos + millis * MILLI;
        timers.sort(Comparator.comparingLong(Timer::atNanos));
        while (!timers.isEmpty() && timers.get(0).atNanos() <= endNanos) {
            Timer next = timers.remove(0);
            nowNanos = Math.max(nowNanos, next.atNanos());
            next.task().run();
            timers.sort(Comparator.comparingLong(Timer::atNanos));
        }
        nowNanos = endNanos;
    }

    @Override
    public ScheduledTask schedule(Runnable task, long inNanos) {
        Timer timer = new Timer(nowNanos + inNanos, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public void atEnd(Runnable end) {
        execute(end);
    }

    @Override
    public void execute(Runnable task) {
        schedule(task, 0);
    }
}
