package org.consort.services.release;

import java.lang.reflect.Field;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A field that holds entries: a collection, a map or a set of bits. Immutable.
 *
 * @param path the fields that lead to it from a user's object, through objects of the application's classes
 */
public record CollectionField(List<Field> path) {

    /**
     * Returns the collections among the first {@link FieldHashes#MAX_FIELDS} fields that an object reaches. Captured
     * variables and enclosing objects are left out, because they existed before the object.
     */
    public static List<CollectionField> allOf(Object root) {
        ApplicationClasses application = new ApplicationClasses(root.getClass());
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<CollectionField> found = new ArrayList<>();
        Deque<CollectionField> open = new ArrayDeque<>(List.of(new CollectionField(List.of())));
        for (int visited = 0; visited <= FieldHashes.MAX_FIELDS && !open.isEmpty(); visited++) {
            CollectionField next = open.remove();
            next.valueIn(root).filter(seen::add).ifPresent(value -> {
                if (value != root && entriesOf(value).isPresent()) {
                    found.add(next);
                } else if (!value.getClass().isHidden()) {
                    application.stateFields(value.getClass()).stream()
                            .filter(field -> !field.isSynthetic() && field.trySetAccessible())
                            .forEach(field -> open.add(next.then(field)));
                }
            });
        }
        return found;
    }

    private CollectionField then(Field field) {
        return new CollectionField(
                Stream.concat(path.stream(), Stream.of(field)).toList());
    }

    /** Returns a name such as {@code hall.seats}. */
    public String name() {
        return path.stream().map(Field::getName).collect(Collectors.joining("."));
    }

    /** Returns the field's elements, the keys of its map, or the indexes of its bits. Empty if it is null. */
    public Collection<?> entriesIn(Object root) {
        return valueIn(root).flatMap(CollectionField::entriesOf).orElse(List.of());
    }

    private Optional<Object> valueIn(Object root) {
        Object value = root;
        for (Field field : path) {
            if (!field.getDeclaringClass().isInstance(value)) {
                return Optional.empty();
            }
            try {
                value = field.get(value);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return Optional.ofNullable(value);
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
