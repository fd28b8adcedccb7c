package org.consort.http;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Registration;
import org.consort.commands.GroupJson;
import org.consort.commands.Json;

/**
 * Collects the most recently delivered messages for display. It listens to the group only for a while after a request,
 * and in a busy group only until it has a full page, so that copying each message does not slow the group down.
 * Thread-safe.
 */
final class RecentMessages implements GroupListener {

    static final int MOST = 500;
    private static final int SHOWN_BYTES = 256;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Group group;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition more = lock.newCondition();
    private final Deque<Map<String, Object>> last = new ArrayDeque<>();
    private Optional<Registration> listening = Optional.empty();
    private int since;
    private long askedNanos;

    RecentMessages(Group group) {
        this.group = group;
    }

    /**
     * Returns recent messages, newest first. If this object was not listening to the group, it starts to listen and
     * waits up to a second for messages.
     */
    List<Map<String, Object>> page(int most) throws InterruptedException {
        lock.lock();
        try {
            askedNanos = System.nanoTime();
            since = 0;
            if (listening.isEmpty()) {
                // Discard older messages, because an invisible gap would separate them from the new messages.
                last.clear();
                listening = Optional.of(group.listen(this));
                long left = FIRST_NANOS;
                while (last.size() < most && left > 0 && listening.isPresent()) {
                    left = more.awaitNanos(left);
                }
            }
            List<Map<String, Object>> page = new ArrayList<>(last);
            java.util.Collections.reverse(page);
            return List.copyOf(page.subList(0, Math.min(most, page.size())));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onMessage(Message message) {
        lock.lock();
        try {
            if (listening.isEmpty()) {
                return;
            }
            last.add(facts(message));
            if (last.size() > MOST) {
                last.remove();
            }
            if (++since >= MOST || System.nanoTime() - askedNanos > KEPT_NANOS) {
                stop();
            }
            more.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Discards the collected messages, because the page could not show where messages are missing. */
    @Override
    public void onGap(long afterIndex, long toIndex) {
        lock.lock();
        try {
            last.clear();
        } finally {
            lock.unlock();
        }
    }

    private static Map<String, Object> facts(Message message) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("receipt", GroupJson.receipt(message.receipt()));
        facts.put("time", System.currentTimeMillis());
        facts.put("sender", message.sender().name());
        facts.put("level", message.level());
        ByteBuffer payload = message.payload();
        facts.put("size", payload.remaining());
        ByteBuffer shown = payload.slice(payload.position(), Math.min(SHOWN_BYTES, payload.remaining()));
        Json.putBytes(facts, shown);
        return facts;
    }

    private void stop() {
        listening.ifPresent(Registration::close);
        listening = Optional.empty();
    }

    void close() {
        lock.lock();
        try {
            stop();
            more.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
