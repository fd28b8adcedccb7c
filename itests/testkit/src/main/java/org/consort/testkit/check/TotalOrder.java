package org.consort.testkit.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.View;
import org.consort.testkit.check.ViewSegment.ViewId;

/**
 * Checks that all processes have the same submission or view at each log index.
 *
 * <p>If timelines may diverge, only processes that moved between the same two views are compared.
 */
public final class TotalOrder implements Property {

    private record Branch(Optional<ViewId> view, Optional<ViewId> next) {}

    private record Item(Object what, ViewSegment where) {}

    @Override
    public Optional<String> violation(History history) {
        Map<Object, Map<Long, Item>> logs = new HashMap<>();
        for (ViewSegment segment : history.segments()) {
            if (history.isDivergent() && segment.next().isEmpty() && segment.ended()) {
                continue;
            }
            Object key = history.isDivergent() ? new Branch(segment.id(), segment.nextId()) : "one";
            Map<Long, Item> log = logs.computeIfAbsent(key, k -> new HashMap<>());
            Optional<String> conflict = conflict(segment, log);
            if (conflict.isPresent()) {
                return conflict;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> conflict(ViewSegment segment, Map<Long, Item> log) {
        for (Event.Delivered d : segment.atomic()) {
            for (int i = 0; i < d.entries(); i++) {
                Optional<String> conflict = put(log, d.index() + i, new Item(List.of(d.tag(), i), segment));
                if (conflict.isPresent()) {
                    return conflict;
                }
            }
        }
        Optional<View> next = segment.next();
        return next.isPresent() ? put(log, next.get().index(), new Item(next.get(), segment)) : Optional.empty();
    }

    private static Optional<String> put(Map<Long, Item> log, long index, Item item) {
        Item other = log.putIfAbsent(index, item);
        if (other == null || other.what().equals(item.what())) {
            return Optional.empty();
        }
        return Optional.of("index " + index + " is " + other.what() + " at "
                + other.where().at() + " but " + item.what() + " at "
                + item.where().at());
    }
}
