package org.consort.commands;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.Statistics;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * The most recent events of a group since this node joined it: views, stack changes, suspicions, and changes of this
 * node's state. Each event has a timestamp from this node's clock. Messages are not recorded, so the history adds no
 * cost to a busy group. Written on the group's callback thread, and may be read on any thread.
 */
public final class EventHistory implements GroupListener {

    private static final int MOST = 500;

    /**
     * The events that follow a given event.
     *
     * @param events the events, oldest first
     * @param last the number of the newest event so far
     */
    public record Later(List<Map<String, Object>> events, long last) {}

    private final Group group;
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<Map<String, Object>> events = new ArrayDeque<>();
    private long last;
    private @Nullable View view;

    /** Creates an empty history. The caller must register it as a listener. */
    public EventHistory(Group group) {
        this.group = group;
    }

    @Override
    public boolean wantsMessages() {
        return false;
    }

    @Override
    public void onView(View installed) {
        View before = view;
        if (before != null && before.timeline() == installed.timeline() && before.number() == installed.number()) {
            return;
        }
        view = installed;
        Map<String, Object> facts = new LinkedHashMap<>(GroupJson.view(installed));
        facts.put("joined", before == null ? List.of() : others(installed, before));
        Map<String, String> why = new LinkedHashMap<>();
        Statistics statistics = group.statistics();
        for (String name : before == null ? List.<String>of() : others(before, installed)) {
            why.put(name, statistics.text("member." + name + ".left", "unknown"));
        }
        facts.put("left", why);
        add("view", facts);
    }

    private static List<String> others(View of, View than) {
        return of.members().stream()
                .filter(member -> !than.contains(member.id()))
                .map(member -> member.name())
                .toList();
    }

    @Override
    public void onState(Group.State state, String why) {
        add("state", Map.of("state", state, "why", why));
    }

    @Override
    public void onStack(ProtocolStack stack, long epoch) {
        add("stack", Map.of("stack", GroupJson.stack(stack), "epoch", epoch));
    }

    @Override
    public void onSuspicion(MemberId member, boolean suspected, String why) {
        add("suspicion", Map.of("member", member.name(), "suspected", suspected, "why", why));
    }

    @Override
    public void onDivergence(Path file, long index) {
        add("divergence", Map.of("file", file, "index", index));
    }

    private void add(String type, Map<String, Object> facts) {
        Map<String, Object> event = new LinkedHashMap<>();
        lock.lock();
        try {
            event.put("id", ++last);
            event.put("time", System.currentTimeMillis());
            event.put("type", type);
            event.putAll(facts);
            events.add(event);
            if (events.size() > MOST) {
                events.remove();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns all retained events that follow the event with the given ID, oldest first. */
    public Later after(long id) {
        lock.lock();
        try {
            List<Map<String, Object>> later = new ArrayList<>(events);
            int known = (int) Math.min(later.size(), Math.max(0, later.size() - (last - id)));
            return new Later(List.copyOf(later.subList(known, later.size())), last);
        } finally {
            lock.unlock();
        }
    }
}
