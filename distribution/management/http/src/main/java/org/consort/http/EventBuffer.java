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
import org.jspecify.annotations.Nullable;

/**
 * The last events of a group, shared by all readers. Its size is bounded, so a slow reader can miss events. Written on
 * the group's callback thread, read on the threads of requests.
 */
final class EventBuffer implements GroupListener {

    static final int MOST_BYTES = 16 << 20;
    static final int EVENT_BYTES = 256;
    private static final int MOST_TIMELINES = 1024;

    private final Group group;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition more = lock.newCondition();
    private final TreeMap<Long, GroupEvent> events = new TreeMap<>();

    /** The timelines of the history that this node is in, by the index of their first known view. */
    private final TreeMap<Long, Long> timelines = new TreeMap<>();

    private long next;
    private long bytes;

    /** The buffer has all events after this receipt, or will have them. Empty until that is known. */
    private Optional<Receipt> complete = Optional.empty();

    private Receipt lastMissing = new Receipt(0, 0);
    private @Nullable View view;
    private Receipt last = new Receipt(0, 0);

    /** Whether events are missing before the next message or view. */
    private boolean hasGap;

    /** Whether this node is catching up. Meanwhile, it gets ordered messages, but no views and no other messages. */
    private boolean isJoining;

    private boolean closed;

    EventBuffer(Group group) {
        this.group = group;
    }

    /**
     * Handles the result of a read point that was requested after this began to listen. If it has a receipt, the buffer
     * has all events after that. Returns whether it is known from where on the buffer is complete.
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
        Json.putBytes(facts, message.payload());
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
                // A reader that comes from another node must not resume where this node lacks views.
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

    /** The id of an event at this position. It has no timeline if that is not known here. */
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

    /** The head of the history of changes. Members with the same number of changes have the same hash. */
    private Optional<HistoryHead> head() {
        try {
            return Optional.of(group.get(Control.class).history().head());
        } catch (IllegalArgumentException e) {
            // A group without this model has no digest.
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
        // While this member is not in the group, it misses what the others deliver.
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
        // A position without an event: readers that wait there find out that events are missing.
        next++;
        bytes = 0;
        complete = Optional.of(receipt);
        lastMissing = receipt;
    }

    /** The position in the log up to which events are missing before the {@link #first} one. */
    Receipt lastMissing() {
        lock.lock();
        try {
            return lastMissing;
        } finally {
            lock.unlock();
        }
    }

    /** The current state of the group. */
    Map<String, Object> now() {
        return Map.of("group", GroupJson.group(group));
    }

    /**
     * The position at which a reader continues that has seen all events up to this receipt. Empty if later events are
     * no longer in the buffer.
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

    /** The position of the first event in the buffer. */
    long first() {
        lock.lock();
        try {
            return events.isEmpty() ? next : events.firstKey();
        } finally {
            lock.unlock();
        }
    }

    /** The position of the next event to come. */
    long end() {
        lock.lock();
        try {
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** The receipt of the last event. */
    Receipt last() {
        lock.lock();
        try {
            return last;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns events from a position on. If there are none, waits for one, at most for this time.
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
            for (GroupEvent event : events.tailMap(position).values()) {
                if (batch.size() == most) {
                    break;
                }
                batch.add(event);
            }
            return Optional.of(batch);
        } finally {
            lock.unlock();
        }
    }

    /** No more events will come: ends the waiting of all readers. */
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
