package org.consort.control.machine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * A queue in which an item may proceed only after all earlier items that conflict with it have been removed. An item
 * without conflicts may proceed immediately. Used by one thread at a time.
 *
 * <p>An item waits only for the latest earlier item that it conflicts with, and looks further back when that item is
 * removed. So a backlog of changes to one resource costs one comparison for each change.
 */
final class ConflictQueue<T> {

    private final BiPredicate<T, T> conflict;
    private final NavigableMap<Long, Node<T>> present = new TreeMap<>();
    private final Map<T, Node<T>> nodes = new IdentityHashMap<>();
    private long added;

    ConflictQueue(BiPredicate<T, T> conflict) {
        this.conflict = conflict;
    }

    /** Appends an item. Returns true if it conflicts with no earlier item and may therefore proceed. */
    boolean add(T item) {
        Node<T> node = new Node<>(added++, item);
        present.put(node.number, node);
        nodes.put(item, node);
        return !block(node, node.number);
    }

    /** Removes an item and returns the items that were blocked only by it, oldest first. */
    List<T> remove(T item) {
        Node<T> node = Objects.requireNonNull(nodes.remove(item), "not present");
        present.remove(node.number);
        node.waiting.sort(Comparator.comparingLong(waiting -> waiting.number));
        List<T> free = new ArrayList<>();
        for (Node<T> waiting : node.waiting) {
            if (present.containsKey(waiting.number) && !block(waiting, node.number)) {
                free.add(waiting.item);
            }
        }
        return free;
    }

    /** Makes a node wait for the latest conflicting node with a smaller number. Returns false if there is none. */
    private boolean block(Node<T> node, long beforeNumber) {
        for (Node<T> earlier :
                present.headMap(beforeNumber, false).descendingMap().values()) {
            if (conflict.test(earlier.item, node.item)) {
                earlier.waiting.add(node);
                return true;
            }
        }
        return false;
    }

    private static final class Node<T> {
        private final long number;
        private final T item;
        private final List<Node<T>> waiting = new ArrayList<>();

        private Node(long number, T item) {
            this.number = number;
            this.item = item;
        }
    }
}
