package org.consort.services.release;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A place in a user's object that holds entries: a collection, a map or a set of bits. It can be found again in another
 * object of the same class. Immutable.
 */
public final class CollectionField {

    /** How many values of an object are looked at. */
    private static final int MAX_VALUES = 1024;

    /** How many elements of one container are searched for further collections. */
    private static final int MAX_ELEMENTS = 64;

    private final String name;

    /** Leads from the user's object to the value, or to null if the object has no such place. */
    private final UnaryOperator<@Nullable Object> path;

    private final boolean isTransient;

    private CollectionField(String name, boolean isTransient, UnaryOperator<@Nullable Object> path) {
        this.isTransient = isTransient;
        this.name = name;
        this.path = path;
    }

    /**
     * Returns the collections that an object reaches through the application's classes and the JDK's containers, the
     * nearest first. Captured variables and enclosing objects are left out, because they existed before the object.
     */
    public static List<CollectionField> allOf(Object root) {
        return without(Modifier.STATIC | Modifier.TRANSIENT, root);
    }

    /**
     * Like {@link #allOf}, but includes the collections in transient fields. Other objects in such fields are not
     * searched, because they may belong to the rest of the application.
     */
    public static List<CollectionField> withTransient(Object root) {
        return without(Modifier.STATIC, root);
    }

    private static List<CollectionField> without(int modifiers, Object root) {
        ApplicationClasses application = new ApplicationClasses(root.getClass());
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<CollectionField> found = new ArrayList<>();
        Deque<CollectionField> open = new ArrayDeque<>(List.of(new CollectionField("this", false, object -> object)));
        for (int visited = 0; visited < MAX_VALUES && !open.isEmpty(); visited++) {
            CollectionField next = open.remove();
            next.valueIn(root).filter(seen::add).ifPresent(value -> {
                entriesOf(value).ifPresent(entries -> found.add(next));
                if (next.isTransient) {
                    return;
                }
                next.fieldsOf(value, application.fieldsWithout(modifiers, value.getClass()))
                        .forEach(open::add);
                unlessShared(() -> elementsOf(value).limit(MAX_ELEMENTS).toList())
                        .ifPresent(elements -> elements.forEach(element -> open.add(next.element(element.key()))));
            });
        }
        return found;
    }

    private Stream<CollectionField> fieldsOf(Object value, List<Field> fields) {
        return fields.stream()
                .filter(field -> !value.getClass().isHidden() && !field.isSynthetic() && field.trySetAccessible())
                .map(field -> new CollectionField(
                        name + "." + field.getName(),
                        Modifier.isTransient(field.getModifiers()),
                        root -> read(field, path.apply(root))));
    }

    private static @Nullable Object read(Field field, @Nullable Object owner) {
        try {
            return field.getDeclaringClass().isInstance(owner) ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private record Element(@Nullable Object key, @Nullable Object value) {}

    /** Searches instead of calling {@code get}, which reorders a map that keeps the order of access. */
    private CollectionField element(@Nullable Object key) {
        return new CollectionField(
                name + "[]",
                false,
                root -> elementsOf(path.apply(root))
                        .filter(element -> Objects.equals(element.key(), key))
                        .findFirst()
                        .map(Element::value)
                        .orElse(null));
    }

    private static Stream<Element> elementsOf(@Nullable Object container) {
        if (container instanceof Object[] array) {
            return elementsOf(Arrays.asList(array));
        } else if (container instanceof AtomicReference<?> reference) {
            return Stream.of(new Element(0, reference.get()));
        } else if (container == null || !FieldHashes.isLocalCollection(container)) {
            return Stream.empty();
        }
        Stream<Element> all = container instanceof Map<?, ?> map
                ? map.entrySet().stream().map(entry -> new Element(entry.getKey(), entry.getValue()))
                : container instanceof List<?> list
                        ? IntStream.range(0, list.size()).mapToObj(index -> new Element(index, list.get(index)))
                        : Stream.empty();
        return all.limit(MAX_VALUES);
    }

    /** Returns a name such as {@code this.shows[].seats}, which all elements of a container share. */
    public String name() {
        return name;
    }

    /** Returns the elements, the keys of a map, or the indexes of the bits. Empty if the object has no such place. */
    public Optional<Collection<?>> entriesIn(Object root) {
        return valueIn(root).flatMap(CollectionField::entriesOf);
    }

    /** Returns the number of entries, or 0 if the object has no such place. */
    public int sizeIn(Object root) {
        return entriesIn(root).map(Collection::size).orElse(0);
    }

    /** Returns the number of entries that an object has in the given fields, by their names. */
    public static Map<String, Integer> sizes(List<CollectionField> fields, Object root) {
        return fields.stream()
                .collect(Collectors.groupingBy(
                        CollectionField::name, Collectors.summingInt(field -> field.sizeIn(root))));
    }

    /** Compares two results of {@link #sizes}, and returns the names of the fields that have gained entries. */
    public static List<String> grown(Map<?, ?> before, Map<String, Integer> after) {
        return after.entrySet().stream()
                .filter(now -> before.get(now.getKey()) instanceof Integer size && now.getValue() > size)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Optional<Object> valueIn(Object root) {
        return unlessShared(() -> path.apply(root));
    }

    /** Reads collections. Returns empty if another thread changes one, which therefore is not the service's state. */
    public static <T> Optional<T> unlessShared(Supplier<@Nullable T> read) {
        try {
            return Optional.ofNullable(read.get());
        } catch (ConcurrentModificationException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private static Optional<Collection<?>> entriesOf(Object value) {
        if (value instanceof BitSet bits) {
            return Optional.of(new Indexes(bits));
        } else if (value instanceof boolean[] flags) {
            BitSet bits = new BitSet(flags.length);
            IntStream.range(0, flags.length).filter(index -> flags[index]).forEach(bits::set);
            return entriesOf(bits);
        } else if (!FieldHashes.isLocalCollection(value)) {
            return Optional.empty();
        }
        return Optional.of(value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value);
    }

    private static final class Indexes extends AbstractSet<Integer> {
        private final BitSet bits;

        Indexes(BitSet bits) {
            this.bits = bits;
        }

        @Override
        public boolean contains(@Nullable Object index) {
            return index instanceof Integer number && bits.get(number);
        }

        @Override
        public Iterator<Integer> iterator() {
            return bits.stream().iterator();
        }

        @Override
        public int size() {
            return bits.cardinality();
        }
    }
}
