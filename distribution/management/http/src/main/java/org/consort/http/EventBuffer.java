package org.consort.http;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Member;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.View;
import org.consort.commands.GroupJson;
import org.consort.commands.Json;
import org.consort.control.Control;
import org.consort.control.HistoryHead;
import org.consort.spi.MemoryShare;
import org.jspecify.annotations.Nullable;

/**
 * The most recent events of a group, shared by all readers. Its size is bounded, so a slow reader can miss events.
 * Written on the group's callback thread, read on the threads of requests.
 */
final class EventBuffer implements GroupListener {

    static final int MOST_BYTES = (int) Math.min(16 << 20, MemoryShare.HTTP_EVENTS.ofHeap());
    static final int EVENT_BYTES = 256;
    private static final int MOST_TIMELINES = 1024;

    /** A slow reader keeps its batch in memory after the buffer has dropped those events. */
    private static final int BATCH_BYTES = 128 << 10;

    private final Group group;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition more = lock.newCondition();
    private final TreeMap<Long, GroupEvent> events = new TreeMap<>();

    /** The timelines in this node's current history, keyed by the index of the first known view of each timeline. */
    private final TreeMap<Long, Long> timelines = new TreeMap<>();

    private long next;
    private long bytes;

    /**
     * The receipt after which the buffer is complete: it holds or will receive every later event. Empty until that
     * receipt is known.
     */
    private Optional<Receipt> complete = Optional.empty();

    private Receipt lastMissing = new Receipt(0, 0);
    private @Nullable View view;
    private Receipt last = new Receipt(0, 0);

    /** True if events are missing before the next message or view. */
    private boolean hasGap;

    /**
     * True while this node is catching up. During that time it receives ordered messages, but no views and no unordered
     * messages.
     */
    private boolean isJoining;

    private boolean closed;

    EventBuffer(Group group) {
        this.group = group;
    }

    /**
     * Handles the outcome of a read point that was requested after the buffer began to listen. If the read point
     * succeeded, the buffer has all events after its receipt. Returns true if the receipt after which the buffer is
     * complete is now known.
     */
    boolean onReadPoint(Outcome<Receipt> outcome) {
        lock.lock();
        try {
            if (complete.isEmpty() && outcome instanceof Outcome.Done<Receipt> here) {
                complete = Optional.of(here.receipt());
                lastMissing = here.receipt();
                last = here.receipt();
            }
            return complete.isPresent();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onMessage(Message message) {
        long number = view == null ? 0 : view.number();
        int size = message.payload().remaining();
        if (hasGap) {
            lock.lock();
            try {
                forgetBefore(
                        new Receipt(message.receipt().epoch(), message.receipt().index() - 1));
            } finally {
                lock.unlock();
            }
        }
        put(new GroupEvent(message.receipt(), "message", size + EVENT_BYTES, () -> facts(message, number)));
    }

    @Override
    public void onGap(long afterIndex, long toIndex) {
        hasGap = true;
    }

    private static Map<String, Object> facts(Message message, long view) {
        Map<String, Object> facts = new LinkedHashMap<>();
        message.id().ifPresent(id -> facts.put("id", id));
        facts.put("view", view);
        facts.put("sender", message.sender().name());
        facts.put("level", message.level());
        facts.put("sha256", sha256(message.payload()));
        Json.putStoredBytes(facts, message.payload());
        return facts;
    }

    private static String sha256(ByteBuffer bytes) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public void onView(View installed) {
        View before = view;
        if (before != null && before.timeline() == installed.timeline() && before.number() == installed.number()) {
            return;
        }
        Receipt at = new Receipt(Math.max(last.epoch(), before == null ? group.epoch() : 0), installed.index());
        Map<String, Object> facts = GroupJson.view(installed);
        facts.put("joined", others(installed, before));
        facts.put("left", before == null ? List.of() : others(before, installed));
        head().ifPresent(head -> facts.put("history", Map.of("count", head.count(), "hash", head.hash())));
        lock.lock();
        try {
            view = installed;
            if (hasGap) {
                forgetBefore(at);
            } else if (isJoining) {
                // A reader that reconnects from another node must not resume at a position for which this node is
                // missing views.
                complete = Optional.of(at);
            }
            isJoining = false;
            noteTimeline(installed);
        } finally {
            lock.unlock();
        }
        put(new GroupEvent(at, "view", EVENT_BYTES * (1 + installed.size()), () -> facts));
    }

    private void noteTimeline(View installed) {
        if (timelines.isEmpty() || timelines.lastEntry().getValue() != installed.timeline()) {
            timelines.tailMap(installed.index()).clear();
            timelines.put(installed.index(), installed.timeline());
        }
        if (timelines.size() > MOST_TIMELINES) {
            timelines.pollFirstEntry();
        }
    }

    /**
     * Returns the ID of an event at the given log position. The ID has no timeline if this node does not know the
     * timeline at that position.
     */
    EventId id(Receipt at) {
        lock.lock();
        try {
            Map.Entry<Long, Long> timeline = timelines.floorEntry(at.index());
            return new EventId(at, timeline == null ? OptionalLong.empty() : OptionalLong.of(timeline.getValue()));
        } finally {
            lock.unlock();
        }
    }

    private static List<String> others(View of, @Nullable View than) {
        return of.members().stream()
                .filter(member -> than == null || !than.contains(member.id()))
                .map(Member::name)
                .toList();
    }

    /**
     * Returns the head of the group's history of changes. Members with the same number of changes have the same hash.
     */
    private Optional<HistoryHead> head() {
        try {
            return Optional.of(group.get(Control.class).history().head());
        } catch (IllegalArgumentException e) {
            // A group without the control model has no history of changes.
            return Optional.empty();
        }
    }

    @Override
    public void onStack(ProtocolStack stack, long epoch) {
        Map<String, Object> facts = Map.of("stack", GroupJson.stack(stack));
        put(new GroupEvent(new Receipt(epoch, last.index()), "stack", EVENT_BYTES, () -> facts));
    }

    @Override
    public void onState(Group.State state, String why) {
        // While this node is not in the group, it misses the messages that the other members deliver.
        if (state == Group.State.JOINING && !isJoining) {
            isJoining = true;
            hasGap = true;
        }
        Map<String, Object> facts = Map.of("state", state, "why", why);
        put(new GroupEvent(last, "state", EVENT_BYTES, () -> facts));
    }

    private void put(GroupEvent event) {
        lock.lock();
        try {
            last = event.at();
            events.put(next++, event);
            bytes += event.bytes();
            while (bytes > MOST_BYTES && events.size() > 1) {
                forgetFirst();
            }
            more.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void forgetFirst() {
        GroupEvent first = events.pollFirstEntry().getValue();
        bytes -= first.bytes();
        complete = complete.filter(known -> !first.isAfter(known)).or(() -> Optional.of(first.at()));
        lastMissing = first.at();
    }

    private void forgetBefore(Receipt receipt) {
        hasGap = false;
        events.clear();
        timelines.clear();
        // Skip one position, so that readers that are waiting at that position detect the missing events.
        next++;
        bytes = 0;
        complete = Optional.of(receipt);
        lastMissing = receipt;
    }

    /** Returns the log position of the last event that is missing before the {@link #first} event in the buffer. */
    Receipt lastMissing() {
        lock.lock();
        try {
            return lastMissing;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the current state of the group. */
    Map<String, Object> now() {
        return Map.of("group", GroupJson.group(group));
    }

    /**
     * Returns the buffer position at which a reader resumes if it has seen all events up to the given receipt. Returns
     * empty if some later events are not in the buffer.
     */
    Optional<Long> positionAfter(Receipt seen) {
        lock.lock();
        try {
            if (complete.isEmpty() || new GroupEvent(complete.get(), "", 0, Map::of).isAfter(seen)) {
                return Optional.empty();
            }
            return Optional.of(events.isEmpty() ? next : events.firstKey());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the position of the first event in the buffer. */
    long first() {
        lock.lock();
        try {
            return events.isEmpty() ? next : events.firstKey();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the position that the next event will have. */
    long end() {
        lock.lock();
        try {
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the receipt (log position) of the last event. */
    Receipt last() {
        lock.lock();
        try {
            return last;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns events starting at the given position. If there are none, waits for an event until the timeout expires.
     *
     * @return empty if events after the position were dropped before they were read
     */
    Optional<List<GroupEvent>> read(long position, int most, long timeoutNanos) throws InterruptedException {
        long timeout = timeoutNanos;
        lock.lock();
        try {
            while (position == next && timeout > 0 && !closed) {
                timeout = more.awaitNanos(timeout);
            }
            if (position < next && (events.isEmpty() || events.firstKey() > position)) {
                return Optional.empty();
            }
            List<GroupEvent> batch = new ArrayList<>();
            long batchBytes = 0;
            for (GroupEvent event : events.tailMap(position).values()) {
                if (batch.size() == most || batchBytes >= BATCH_BYTES) {
                    break;
                }
                batchBytes += event.bytes();
                batch.add(event);
            }
            return Optional.of(batch);
        } finally {
            lock.unlock();
        }
    }

    /** Marks the end of the events, and wakes all waiting readers. */
    void close() {
        lock.lock();
        try {
            closed = true;
            more.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }
}
