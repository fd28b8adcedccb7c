package org.consort.database.machine;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table in key order, including the deleted rows that are still readable at earlier revisions. This is an
 * immutable B+ tree, and each node is itself a {@code RowTree}. Creating or deleting a row copies the path to its leaf.
 * Overwriting a row changes only its {@link RowVersions}.
 *
 * <p>Each node knows how many rows it has, and since which revision. So a reader skips the nodes that have only deleted
 * rows, and counts a range without visiting its rows. It has to look into a node only if a row was created or deleted
 * there after the reader's revision.
 *
 * <p>Any thread may read a tree at a revision that was published before the thread obtained the tree. Only the group's
 * thread may derive new trees.
 */
final class RowTree extends Keyed {

    /** The revision at which the group's thread reads the current rows. */
    static final long NOW = Long.MAX_VALUE;

    static final RowTree EMPTY = new RowTree(new Keyed[0], 0, 0, 0);

    static final int MAX_ENTRIES = 32;

    /** A node that shrinks below this size is merged with a neighbour. */
    private static final int MIN_ENTRIES = MAX_ENTRIES / 4;

    /** Row versions in a leaf, and subtrees in any other node. Only {@link #EMPTY} has none. */
    private final Keyed[] entries;

    /** The number of levels below this node. */
    private final int height;

    /** The number of rows that are not deleted. */
    private final long rows;

    /** No row of this node was created or deleted after this revision. */
    private final long stableSince;

    private RowTree(Keyed[] entries, int height, long rows, long stableSince) {
        super(entries.length == 0 ? RowVersion.NO_VALUE : entries[0].key);
        this.entries = entries;
        this.height = height;
        this.rows = rows;
        this.stableSince = stableSince;
    }

    /** Builds a tree in linear time from rows that are sorted by key. */
    static RowTree of(List<RowVersions> sorted) {
        return sorted.isEmpty() ? EMPTY : rootOver(nodesOf(sorted.toArray(new Keyed[0]), 0));
    }

    // Reading

    /** Returns the versions of the row with this key, or null if there are none. */
    @Nullable
    RowVersions get(byte[] wanted) {
        RowTree node = this;
        while (node.height > 0) {
            node = node.child(node.childIndex(wanted));
        }
        int index = node.search(wanted);
        return index < 0 ? null : (RowVersions) node.entries[index];
    }

    /** Returns the versions of all rows, including deleted ones. */
    Iterable<RowVersions> versions() {
        return versions(RowVersion.NO_VALUE, Optional.empty());
    }

    /** Returns the versions of the rows in a range, including deleted ones. */
    Iterable<RowVersions> versions(byte[] from, Optional<byte[]> to) {
        return () -> new Cursor<>(this, from, to, node -> false, versions -> versions);
    }

    /** Returns the rows that a range has at a revision. */
    Iterable<RowVersion> rowsAt(long revision, byte[] from, Optional<byte[]> to) {
        return () -> new Cursor<>(
                this,
                from,
                to,
                node -> node.rows == 0 && node.stableSince <= revision,
                versions -> versions.rowAt(revision));
    }

    /** Counts the rows that a range has at a revision. */
    long countAt(long revision, byte[] from, Optional<byte[]> to) {
        if (stableSince <= revision && (rows == 0 || to.isEmpty() && !startsBefore(from))) {
            return rows;
        }
        int end = to.isEmpty() ? entries.length : ceilingIndex(to.get());
        long count = 0;
        for (int i = firstIndex(from); i < end; i++) {
            if (height > 0) {
                count += child(i).countAt(revision, from, i == end - 1 ? to : Optional.empty());
            } else if (((RowVersions) entries[i]).rowAt(revision) != null) {
                count++;
            }
        }
        return count;
    }

    // Writing

    /**
     * Returns a tree that reflects the newest version of a row, and adds the row if it is absent.
     *
     * @param moreRows 1 if that version has created the row, -1 if it has deleted the row, and otherwise 0
     */
    RowTree with(RowVersions row, int moreRows, long revision) {
        return rootOver(put(row, moreRows, revision).split());
    }

    private RowTree put(RowVersions row, int moreRows, long revision) {
        Keyed[] changed;
        if (height > 0) {
            int index = childIndex(row.key);
            changed =
                    replaced(index, 1, child(index).put(row, moreRows, revision).split());
        } else {
            int index = search(row.key);
            changed = index >= 0 ? entries : replaced(~index, 0, row);
        }
        return new RowTree(changed, height, rows + moreRows, Math.max(stableSince, revision));
    }

    /** Returns a tree without a deleted row that can no longer be read. */
    RowTree without(RowVersions deleted) {
        RowTree root = remove(deleted);
        while (root.height > 0 && root.entries.length == 1) {
            root = root.child(0);
        }
        return root.entries.length == 0 ? EMPTY : root;
    }

    private RowTree remove(RowVersions deleted) {
        if (height == 0) {
            int index = search(deleted.key);
            return index >= 0 && entries[index] == deleted ? withEntries(replaced(index, 1)) : this;
        }
        int index = childIndex(deleted.key);
        RowTree child = child(index).remove(deleted);
        if (child.entries.length >= MIN_ENTRIES) {
            return withEntries(replaced(index, 1, child));
        }
        return withEntries(
                index == 0
                        ? replaced(0, 2, merged(child, child(1)))
                        : replaced(index - 1, 2, merged(child(index - 1), child)));
    }

    private RowTree withEntries(Keyed[] changed) {
        return new RowTree(changed, height, rows, stableSince);
    }

    /** Returns a copy of the entries in which {@code count} of them, from an index on, are replaced by others. */
    private Keyed[] replaced(int index, int count, Keyed... others) {
        Keyed[] copy = new Keyed[entries.length - count + others.length];
        System.arraycopy(entries, 0, copy, 0, index);
        System.arraycopy(others, 0, copy, index, others.length);
        System.arraycopy(entries, index + count, copy, index + others.length, entries.length - index - count);
        return copy;
    }

    private Keyed[] split() {
        return entries.length <= MAX_ENTRIES ? new Keyed[] {this} : nodesOf(entries, height);
    }

    private static Keyed[] merged(RowTree left, RowTree right) {
        return nodesOf(left.replaced(left.entries.length, 0, right.entries), left.height);
    }

    private static RowTree rootOver(Keyed[] nodes) {
        RowTree first = (RowTree) nodes[0];
        return nodes.length == 1 ? first : rootOver(nodesOf(nodes, first.height + 1));
    }

    /** Distributes entries evenly over as few nodes as possible. */
    private static Keyed[] nodesOf(Keyed[] entries, int height) {
        Keyed[] nodes = new Keyed[(entries.length + MAX_ENTRIES - 1) / MAX_ENTRIES];
        int start = 0;
        for (int i = 0; i < nodes.length; i++) {
            int end = start + (entries.length - start) / (nodes.length - i);
            nodes[i] = nodeOf(Arrays.copyOfRange(entries, start, end), height);
            start = end;
        }
        return nodes;
    }

    private static RowTree nodeOf(Keyed[] entries, int height) {
        long rows = 0;
        long stableSince = 0;
        for (Keyed entry : entries) {
            if (entry instanceof RowTree child) {
                rows += child.rows;
                stableSince = Math.max(stableSince, child.stableSince);
            } else {
                RowVersion newest = ((RowVersions) entry).head;
                if (newest != null) {
                    rows += newest.isRow() ? 1 : 0;
                    stableSince = Math.max(stableSince, newest.revision);
                }
            }
        }
        return new RowTree(entries, height, rows, stableSince);
    }

    // Searching one node

    private RowTree child(int index) {
        return (RowTree) entries[index];
    }

    private boolean startsBefore(byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    /** Returns the index of the first entry that may have a key that is not less than {@code from}. */
    private int firstIndex(byte[] from) {
        if (!startsBefore(from)) {
            return 0;
        }
        return height > 0 ? childIndex(from) : ceilingIndex(from);
    }

    /** Returns the index of the subtree to which a key belongs. */
    private int childIndex(byte[] wanted) {
        int index = search(wanted);
        return index >= 0 ? index : Math.max(0, ~index - 1);
    }

    /** Returns the number of entries whose key is less than the given one. */
    private int ceilingIndex(byte[] wanted) {
        int index = search(wanted);
        return index >= 0 ? index : ~index;
    }

    /** Returns the index of the entry with this key, or else the bitwise complement of its insertion point. */
    private int search(byte[] wanted) {
        int low = 0;
        int high = entries.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(entries[middle].key, wanted);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /** Iterates over a range. It looks for an element only when it is asked for one. */
    private static final class Cursor<T> implements Iterator<T> {

        private final byte[] from;
        private final Optional<byte[]> to;
        private final Predicate<RowTree> isSkipped;
        private final Function<RowVersions, @Nullable T> element;

        /** The current node at each height, and the index of its next entry. */
        private final RowTree[] path;

        private final int[] indexes;
        private int height;
        private @Nullable T next;

        /** Creates a cursor that leaves out the rows for which {@code element} returns null. */
        Cursor(
                RowTree root,
                byte[] from,
                Optional<byte[]> to,
                Predicate<RowTree> isSkipped,
                Function<RowVersions, @Nullable T> element) {
            this.from = from;
            this.to = to;
            this.isSkipped = isSkipped;
            this.element = element;
            this.path = new RowTree[root.height + 1];
            this.indexes = new int[path.length];
            this.height = path.length;
            enter(root);
        }

        private void enter(RowTree node) {
            if (!isSkipped.test(node)) {
                height = node.height;
                path[height] = node;
                indexes[height] = node.firstIndex(from);
            }
        }

        @Override
        public boolean hasNext() {
            while (next == null && height < path.length) {
                Keyed[] entries = path[height].entries;
                if (indexes[height] == entries.length) {
                    height++;
                    continue;
                }
                Keyed entry = entries[indexes[height]++];
                if (to.isPresent() && Arrays.compareUnsigned(entry.key, to.get()) >= 0) {
                    height = path.length;
                } else if (entry instanceof RowVersions versions) {
                    next = element.apply(versions);
                } else {
                    enter((RowTree) entry);
                }
            }
            return next != null;
        }

        @Override
        public T next() {
            T found = hasNext() ? next : null;
            if (found == null) {
                throw new NoSuchElementException();
            }
            next = null;
            return found;
        }
    }
}
