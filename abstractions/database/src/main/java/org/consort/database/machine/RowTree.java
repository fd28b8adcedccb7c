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
 * immutable B+ tree, and each node is itself a {@code RowTree}. Creating or deleting rows copies the paths to them.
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

    static final RowTree EMPTY = nodeOf(new Keyed[0], 0);

    static final int MAX_ENTRIES = 32;

    /** A node that shrinks below this size is merged with a neighbour. */
    private static final int MIN_ENTRIES = MAX_ENTRIES / 4;

    /** Row versions in a leaf, and subtrees in any other node. Only {@link #EMPTY} has none. */
    private final Keyed[] entries;

    private final AbbreviatedKeys abbreviated;

    /** The number of levels below this node. */
    private final int height;

    /** The number of rows that are not deleted. */
    private final long rows;

    /** No row of this node was created or deleted after this revision. */
    private final long stableSince;

    private RowTree(Keyed[] entries, AbbreviatedKeys abbreviated, int height, long rows, long stableSince) {
        super(entries.length == 0 ? RowVersion.NO_VALUE : entries[0].key);
        this.entries = entries;
        this.abbreviated = abbreviated;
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
     * Returns a tree that reflects the rows that one log entry has created or deleted. It copies each node only once.
     *
     * @param changes the newest versions of these rows, sorted by key and still linked to their previous versions
     */
    RowTree with(List<RowVersion> changes) {
        return rootOver(put(changes).split());
    }

    private RowTree put(List<RowVersion> changes) {
        long revision = Math.max(stableSince, changes.get(0).revision);
        long count = rows;
        if (height == 0) {
            int added = 0;
            for (RowVersion change : changes) {
                count += Table.rowsOf(change) - Table.rowsOf(change.previous);
                added += change.previous == null ? 1 : 0;
            }
            return derived(added == 0 ? entries : withNewRows(changes, added), count, revision);
        }
        Keyed[] changed = entries;
        // Going backwards keeps the indexes valid when a subtree splits.
        for (int end = changes.size(), start; end > 0; end = start) {
            int index = childIndex(changes.get(end - 1).versions.key);
            start = index == 0 ? 0 : end - 1;
            while (start > 0 && Arrays.compareUnsigned(changes.get(start - 1).versions.key, entries[index].key) >= 0) {
                start--;
            }
            RowTree child = child(index).put(changes.subList(start, end));
            count += child.rows - child(index).rows;
            changed = replaced(changed, index, 1, child.split());
        }
        return derived(changed, count, revision);
    }

    /** Returns the entries of this leaf together with the rows that have no previous version. */
    private Keyed[] withNewRows(List<RowVersion> changes, int added) {
        Keyed[] merged = new Keyed[entries.length + added];
        int copied = 0;
        int inserted = 0;
        for (RowVersion change : changes) {
            if (change.previous == null) {
                int index = ~search(change.versions.key);
                assert index >= 0 : "a row without a previous version is in the tree";
                System.arraycopy(entries, copied, merged, copied + inserted, index - copied);
                merged[index + inserted++] = change.versions;
                copied = index;
            }
        }
        System.arraycopy(entries, copied, merged, copied + inserted, entries.length - copied);
        return merged;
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
            return index >= 0 && entries[index] == deleted ? withEntries(replaced(entries, index, 1)) : this;
        }
        int index = childIndex(deleted.key);
        RowTree child = child(index).remove(deleted);
        if (child.entries.length >= MIN_ENTRIES) {
            return withEntries(replaced(entries, index, 1, child));
        }
        return withEntries(
                index == 0
                        ? replaced(entries, 0, 2, merged(child, child(1)))
                        : replaced(entries, index - 1, 2, merged(child(index - 1), child)));
    }

    private RowTree withEntries(Keyed[] changed) {
        return derived(changed, rows, stableSince);
    }

    private RowTree derived(Keyed[] changed, long count, long revision) {
        return new RowTree(changed, abbreviated.derived(entries, changed), height, count, revision);
    }

    /** Returns a copy of the entries in which {@code count} of them, from an index on, are replaced by others. */
    private static Keyed[] replaced(Keyed[] entries, int index, int count, Keyed... others) {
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
        return nodesOf(replaced(left.entries, left.entries.length, 0, right.entries), left.height);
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
        return new RowTree(entries, AbbreviatedKeys.of(entries), height, rows, stableSince);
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
        return abbreviated.search(entries, wanted);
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
