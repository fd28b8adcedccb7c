package org.consort.http;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Registration;
import org.consort.View;
import org.consort.commands.ApiRequest;

/**
 * Fills a group's event buffer while it has readers, and for some minutes after the last reader has left, so that a
 * reader that reconnects misses nothing. Otherwise the collector does not listen to the group, because listening costs
 * a copy of each message.
 */
final class EventCollector implements GroupListener {

    private static final Duration BEGINS = Duration.ofSeconds(1);
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Group group;
    private final ReentrantLock lock = new ReentrantLock();
    private EventBuffer events;
    private Optional<Registration> listening = Optional.empty();
    private CompletableFuture<Boolean> isComplete = CompletableFuture.completedFuture(false);
    private int readers;
    private long leftNanos;

    EventCollector(Group group) {
        this.group = group;
        this.events = new EventBuffer(group);
    }

    EventBuffer events() {
        lock.lock();
        try {
            return events;
        } finally {
            lock.unlock();
        }
    }

    /** Makes the collector keep events from now on, even if there are no readers. */
    void keep() {
        lock.lock();
        try {
            readers++;
            startListening();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Registers a reader, and waits until the receipt after which the buffer is complete is known. A blocked group
     * can't provide that receipt, so a reader that is not resuming an earlier stream waits only briefly.
     */
    void open(ApiRequest request, boolean continues) throws InterruptedException {
        CompletableFuture<Boolean> known;
        lock.lock();
        try {
            readers++;
            known = startListening();
        } finally {
            lock.unlock();
        }
        request.await(known, continues ? request.timeout() : BEGINS);
    }

    /**
     * Starts filling the event buffer if necessary. Unless the receipt after which the buffer is complete is already
     * known, requests a read point to determine that receipt.
     */
    private CompletableFuture<Boolean> startListening() {
        if (listening.isEmpty()) {
            events = new EventBuffer(group);
            listening = Optional.of(group.listen(this));
            isComplete = CompletableFuture.completedFuture(false);
        }
        if (isComplete.isDone() && !isComplete.join()) {
            isComplete = Outcome.of(group.readPoint()).thenApply(events::onReadPoint);
        }
        return isComplete;
    }

    /** Records that one reader has stopped reading the events. */
    void left() {
        lock.lock();
        try {
            readers--;
            leftNanos = System.nanoTime();
        } finally {
            lock.unlock();
        }
    }

    private EventBuffer written() {
        lock.lock();
        try {
            if (readers == 0 && System.nanoTime() - leftNanos > KEPT_NANOS) {
                stop();
            }
            return events;
        } finally {
            lock.unlock();
        }
    }

    private void stop() {
        listening.ifPresent(Registration::close);
        listening = Optional.empty();
    }

    void close() {
        lock.lock();
        try {
            stop();
            events.close();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onMessage(Message message) {
        written().onMessage(message);
    }

    @Override
    public void onGap(long afterIndex, long toIndex) {
        written().onGap(afterIndex, toIndex);
    }

    @Override
    public void onView(View view) {
        written().onView(view);
    }

    @Override
    public void onState(Group.State state, String why) {
        written().onState(state, why);
    }

    @Override
    public void onStack(ProtocolStack stack, long epoch) {
        written().onStack(stack, epoch);
    }
}
