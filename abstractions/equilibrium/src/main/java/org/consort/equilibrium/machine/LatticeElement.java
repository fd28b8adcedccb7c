package org.consort.equilibrium.machine;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consort.PlainText;
import org.consort.equilibrium.AgreementKind;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** An element of the semilattice: names with their greatest numbers, and the nodes that proposed them. Immutable. */
final class LatticeElement extends HeldValue {

    static final LatticeElement NONE = new LatticeElement(NumberMap.EMPTY, new TreeSet<>());

    private static final int NAME_BYTES = 4 * Limits.MARK_CHARACTERS;
    private static final int NUMBER_BYTES = Long.BYTES + 2;

    /**
     * The memory that a member needs for a name, besides its characters. A member has the name in its proposals, and in
     * the held, the settled and the frozen value.
     */
    private static final int NAME_HEAP_BYTES = 192;

    private static final int CHARACTER_HEAP_BYTES = 4;

    private final NumberMap greatest;
    private final long heapBytes;
    private final SortedSet<String> nodes;

    private LatticeElement(NumberMap greatest, SortedSet<String> nodes) {
        this.greatest = greatest;
        this.heapBytes = (long) NAME_HEAP_BYTES * greatest.size() + CHARACTER_HEAP_BYTES * greatest.characters();
        this.nodes = Collections.unmodifiableSortedSet(nodes);
    }

    /**
     * Returns the element that represents one node's proposal.
     *
     * @throws IllegalArgumentException if the proposal contains an invalid name
     */
    static LatticeElement of(Map<?, ?> proposed, String node) {
        @SuppressWarnings("unchecked")
        NumberMap greatest = NumberMap.of((Map<String, Long>) proposed);
        greatest.keySet().forEach(LatticeElement::check);
        return new LatticeElement(greatest, new TreeSet<>(java.util.Set.of(node)));
    }

    private static void check(String name) {
        boolean isText = StandardCharsets.UTF_8.newEncoder().canEncode(name);
        if (name.isEmpty() || name.length() > Limits.MARK_CHARACTERS || !isText) {
            throw new IllegalArgumentException("invalid proposed name '" + PlainText.line(name) + "': use 1 to "
                    + Limits.MARK_CHARACTERS + " characters");
        }
    }

    static LatticeElement read(ByteReader in) {
        // Grow the lists as names are read, so that a corrupt count cannot cause a huge allocation.
        List<String> names = new ArrayList<>();
        List<Long> numbers = new ArrayList<>();
        for (int left = in.getInt(0, Limits.EVIDENCE_BYTES / NUMBER_BYTES); left > 0; left--) {
            String name = in.getText(NAME_BYTES);
            if (name.isEmpty() || !names.isEmpty() && name.compareTo(names.get(names.size() - 1)) <= 0) {
                throw new MalformedException("names out of order");
            }
            names.add(name);
            numbers.add(in.getLong());
        }
        NumberMap greatest = NumberMap.ofSorted(
                names.toArray(String[]::new),
                numbers.stream().mapToLong(Long::longValue).toArray());
        TreeSet<String> nodes = new TreeSet<>();
        for (int left = in.getInt(0, Limits.ROWS); left > 0; left--) {
            String node = Names.read(in);
            if (!nodes.isEmpty() && node.compareTo(nodes.last()) <= 0) {
                throw new MalformedException("nodes out of order");
            }
            nodes.add(node);
        }
        return new LatticeElement(greatest, nodes);
    }

    @Override
    void write(ByteWriter out) {
        out.putInt(greatest.size());
        greatest.forEach((name, number) -> out.putText(name).putLong(number));
        out.putInt(nodes.size());
        nodes.forEach(node -> Names.write(out, node));
    }

    /** The least upper bound of the two elements. Returns one of them if it contains the other. */
    LatticeElement join(LatticeElement other) {
        if (contains(other)) {
            return this;
        } else if (other.contains(this)) {
            return other;
        }
        TreeSet<String> both = new TreeSet<>(nodes);
        both.addAll(other.nodes);
        return new LatticeElement(greatest.join(other.greatest), both);
    }

    boolean contains(LatticeElement other) {
        return nodes.containsAll(other.nodes) && other.beyond(this) == 0;
    }

    /** Returns the number of names in this element that the other element lacks or maps to a smaller number. */
    int beyond(LatticeElement other) {
        return greatest.beyond(other.greatest);
    }

    /** Returns the memory that an agreement with this value takes at one member. */
    long heapBytes() {
        return heapBytes;
    }

    boolean isEmpty() {
        return nodes.isEmpty() && greatest.isEmpty();
    }

    /**
     * Returns the size of this element's names and numbers in bytes, which
     * {@link org.consort.equilibrium.MaxMap#MAX_VALUE_BYTES} limits.
     */
    int sizeBytes() {
        int size = 0;
        for (String name : greatest.keySet()) {
            size += name.getBytes(StandardCharsets.UTF_8).length + NUMBER_BYTES;
        }
        return size;
    }

    @Override
    Map<String, Long> value(AgreementKind<?> kind) {
        return greatest;
    }

    @Override
    double spread() {
        return 0;
    }

    @Override
    int contributors() {
        return nodes.size();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LatticeElement element
                && greatest.equals(element.greatest)
                && nodes.equals(element.nodes);
    }

    @Override
    public int hashCode() {
        return greatest.hashCode();
    }
}
