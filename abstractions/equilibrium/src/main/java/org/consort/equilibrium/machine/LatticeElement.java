package org.consort.equilibrium.machine;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consort.PlainText;
import org.consort.equilibrium.AgreementKind;
import org.consort.internal.NumberMap;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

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

    /** Computed on first use, and 0 until then. Threads that race compute the same size. */
    private volatile int sizeBytes;

    /**
     * The encoded form, which an exchange needs several times in a row. It is held weakly, because the memory budget
     * does not count it.
     */
    private volatile @Nullable WeakReference<byte[]> encoded;

    private LatticeElement(NumberMap greatest, SortedSet<String> nodes) {
        this.greatest = greatest;
        this.heapBytes = heapBytes(greatest.size(), greatest.characters());
        this.nodes = nodes;
    }

    /** Returns the element that represents one node's proposal. */
    static LatticeElement of(Object proposed, String node) {
        return new LatticeElement(numbers(proposed), new TreeSet<>(java.util.Set.of(node)));
    }

    /** Returns the entries of a proposal, which must be a map from names to numbers. */
    @SuppressWarnings("unchecked")
    static NumberMap numbers(Object proposed) {
        return NumberMap.of((Map<String, Long>) proposed);
    }

    /**
     * Returns the names that a proposal would add to this element.
     *
     * @throws IllegalArgumentException if one of them is invalid
     */
    List<String> newNames(Object proposed) {
        List<String> names = numbers(proposed).namesMissingFrom(greatest);
        names.forEach(LatticeElement::check);
        return names;
    }

    private static void check(String name) {
        boolean isText = name.codePoints().noneMatch(point -> Character.getType(point) == Character.SURROGATE);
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

    /**
     * Reads an element that fills the rest of the input. Members mostly exchange the names that they already have, so
     * it decodes no name if the element differs from this one only in its numbers.
     */
    LatticeElement readSimilar(ByteReader in) {
        byte[] bytes = in.getRaw(in.remaining());
        byte[] own = encoded();
        if (Arrays.equals(bytes, own)) {
            return this;
        }
        ByteReader all = ByteReader.of(bytes);
        LatticeElement element = withNumbersOf(bytes, own).orElseGet(() -> {
            LatticeElement decoded = read(all);
            all.atEnd();
            return decoded;
        });
        element.encoded = new WeakReference<>(bytes);
        return element;
    }

    /** Returns the element that the bytes encode, or empty if it has other names or nodes than this one. */
    private Optional<LatticeElement> withNumbersOf(byte[] bytes, byte[] own) {
        ByteReader in = ByteReader.of(bytes);
        long[] numbers = new long[greatest.size()];
        if (bytes.length != own.length || in.getInt() != numbers.length) {
            return Optional.empty();
        }
        ByteReader known = ByteReader.of(own);
        for (int i = 0; i < numbers.length; i++) {
            int length = Integer.BYTES + known.buffer().getInt(in.position());
            int from = in.skip(length);
            if (!Arrays.equals(bytes, from, from + length, own, from, from + length)) {
                return Optional.empty();
            }
            numbers[i] = in.getLong();
        }
        return Arrays.equals(bytes, in.position(), bytes.length, own, in.position(), own.length)
                ? Optional.of(new LatticeElement(greatest.withNumbers(numbers), nodes))
                : Optional.empty();
    }

    @Override
    void write(ByteWriter out) {
        out.putRaw(encoded());
    }

    private byte[] encoded() {
        WeakReference<byte[]> kept = encoded;
        byte[] bytes = kept == null ? null : kept.get();
        if (bytes == null) {
            ByteWriter out = new ByteWriter().putInt(greatest.size());
            greatest.forEach((name, number) -> out.putText(name).putLong(number));
            bytes = out.putList(nodes, Names::write).toBytes();
            encoded = new WeakReference<>(bytes);
        }
        return bytes;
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

    @SuppressWarnings("ReferenceEquality") // A shortcut: an exchange often holds one element in several roles.
    boolean contains(LatticeElement other) {
        return other == this || nodes.containsAll(other.nodes) && other.beyond(this) == 0;
    }

    /** Returns the number of names in this element that the other element lacks or maps to a smaller number. */
    int beyond(LatticeElement other) {
        return greatest.beyond(other.greatest);
    }

    /** Returns the memory that an agreement with this value takes at one member. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns the memory that the agreement would take with more names. */
    long heapBytesWith(List<String> newNames) {
        long characters = newNames.stream().mapToLong(String::length).sum();
        return heapBytes + heapBytes(newNames.size(), characters);
    }

    private static long heapBytes(long names, long characters) {
        return NAME_HEAP_BYTES * names + CHARACTER_HEAP_BYTES * characters;
    }

    boolean isEmpty() {
        return nodes.isEmpty() && greatest.isEmpty();
    }

    /**
     * Returns the size in bytes that this element's names and numbers would have with more names, which
     * {@link org.consort.equilibrium.MaxMap#MAX_VALUE_BYTES} limits.
     */
    int sizeBytesWith(List<String> newNames) {
        if (sizeBytes == 0) {
            sizeBytes = sizeBytes(greatest.keySet());
        }
        return sizeBytes + sizeBytes(newNames);
    }

    private static int sizeBytes(Collection<String> names) {
        int size = 0;
        for (String name : names) {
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
        return other == this
                || other instanceof LatticeElement element
                        && greatest.equals(element.greatest)
                        && nodes.equals(element.nodes);
    }

    @Override
    public int hashCode() {
        return greatest.hashCode();
    }
}
