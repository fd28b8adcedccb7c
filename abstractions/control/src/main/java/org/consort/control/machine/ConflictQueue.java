package org.consort.control.machine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which an item may proceed only after all earlier items that conflict with it have been removed. An item
 * without conflicts may proceed immediately. Used by one thread at a time.
 *
 * <p>Items are indexed by their scopes, so an item is never compared with the items of other resources. It waits only
 * for the latest earlier item that it conflicts with, and looks further back when that item is removed. So a backlog of
 * changes to one resource costs one comparison for each change.
 */
final class ConflictQueue<T> {

    private final BiPredicate<T, T> conflict;
    private final Map<ChangeScope.Key, TreeMap<Long, Node<T>>> index = new HashMap<>();
    private final Map<T, Node<T>> nodes = new IdentityHashMap<>();
    private long added;

    /** @param conflict tells whether two items conflict, given that their scopes overlap */
    ConflictQueue(BiPredicate<T, T> conflict) {
        this.conflict = conflict;
    }

    /** Appends an item. Returns true if it conflicts with no earlier item and may therefore proceed. */
    boolean add(T item, ChangeScope scope) {
        Node<T> node = new Node<>(added++, item, scope);
        nodes.put(item, node);
        boolean isBlocked = block(node, node.number);
        for (ChangeScope.Key key : scope.keys()) {
            index.computeIfAbsent(key, absent -> new TreeMap<>()).put(node.number, node);
        }
        return !isBlocked;
    }

    /** Removes an item and returns the items that were blocked only by it, oldest first. */
    List<T> remove(T item) {
        Node<T> node = Objects.requireNonNull(nodes.remove(item), "not present");
        for (ChangeScope.Key key : node.scope.keys()) {
            index.computeIfPresent(key, (present, listed) -> {
                listed.remove(node.number);
                return listed.isEmpty() ? null : listed;
            });
        }
        node.waiting.sort(Comparator.comparingLong(waiting -> waiting.number));
        List<T> free = new ArrayList<>();
        for (Node<T> waiting : node.waiting) {
            if (nodes.containsKey(waiting.item) && !block(waiting, node.number)) {
                free.add(waiting.item);
            }
        }
        return free;
    }

    /** Makes a node wait for the latest conflicting node with a smaller number. Returns false if there is none. */
    private boolean block(Node<T> node, long beforeNumber) {
        Node<T> latest = null;
        for (ChangeScope.Key key : node.scope.overlappingKeys()) {
            Node<T> earlier = latestConflict(node, key, beforeNumber);
            if (earlier != null && (latest == null || earlier.number > latest.number)) {
                latest = earlier;
            }
        }
        return latest != null && latest.waiting.add(node);
    }

    private @Nullable Node<T> latestConflict(Node<T> node, ChangeScope.Key key, long beforeNumber) {
        TreeMap<Long, Node<T>> listed = index.get(key);
        if (listed == null) {
            return null;
        }
        Map.Entry<Long, Node<T>> earlier = listed.lowerEntry(beforeNumber);
        while (earlier != null && !conflict.test(earlier.getValue().item, node.item)) {
            earlier = listed.lowerEntry(earlier.getKey());
        }
        return earlier == null ? null : earlier.getValue();
    }

    private static final class Node<T> {
        private final long number;
        private final T item;
        private final ChangeScope scope;
        private final List<Node<T>> waiting = new ArrayList<>();

        private Node(long number, T item, ChangeScope scope) {
            this.number = number;
            this.item = item;
            this.scope = scope;
        }
    }
}
