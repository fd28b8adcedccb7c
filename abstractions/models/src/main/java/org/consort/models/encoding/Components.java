package org.consort.models.encoding;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;

/**
 * A selection of the parts of a type that are to be encoded. The parts are the elements in which two versions of a type
 * can differ: the components of records, the constants of enums, and the subtypes of sealed interfaces. Two versions
 * that use only the parts that they have in common read the same values, and write the same bytes. Immutable.
 *
 * <p>Each part has an ID, which is a hash of the names on the path to the part. The names of record classes do not
 * affect the ID.
 */
public final class Components {

    /** The selection that includes all record components, enum constants and subtypes of every type. */
    public static final Components ALL = new Components();

    private final Map<String, Components> selected = new HashMap<>();

    private Components() {}

    /**
     * Selects parts of a type.
     *
     * @param root names the value; the IDs depend on this name
     * @param isSelected is called once with the ID of each part, unless the part lies within a part that is not
     *     selected
     */
    public static Components of(String root, Type type, IntPredicate isSelected) {
        return new Search(isSelected).visit(root, type, new Components());
    }

    /** Returns the selection within the part with this name, or null if the part is not selected. */
    @Nullable
    Components within(String name) {
        return this == ALL ? ALL : selected.get(name);
    }

    /**
     * Like {@link #within}, but throws an {@code IllegalArgumentException} if the part is not selected. Used for an
     * enum constant or subtype without which a value cannot be encoded.
     */
    Components require(String name) {
        Components inner = within(name);
        if (inner == null) {
            throw new IllegalArgumentException("not all replicas know '" + name + "': update all of them first");
        }
        return inner;
    }

    private static final class Search {
        private final IntPredicate isSelected;

        /** The types on the current path. A type that contains itself has the same selection at each level. */
        private final Map<Type, Components> enclosing = new HashMap<>();

        Search(IntPredicate isSelected) {
            this.isSelected = isSelected;
        }

        Components visit(String path, Type type, Components into) {
            Components known = enclosing.get(type);
            if (known != null) {
                return known;
            }
            Class<?> raw = TypeArguments.raw(type);
            if (raw.isEnum()) {
                for (Object constant : raw.getEnumConstants()) {
                    select(path, ((Enum<?>) constant).name(), void.class, into);
                }
            } else if (Struct.isStruct(raw) || Subtypes.areKnown(raw)) {
                enclosing.put(type, into);
                if (raw.isInterface()) {
                    new Subtypes(type).byName().forEach((name, subtype) -> select(path, name, subtype, into));
                } else {
                    new Struct(type).parts().forEach(part -> select(path, part.name(), part.type(), into));
                }
                enclosing.remove(type);
            } else if (type instanceof GenericArrayType array) {
                return visit(path, array.getGenericComponentType(), into);
            } else if (raw.isArray()) {
                return visit(path, raw.getComponentType(), into);
            } else if (Map.class.isAssignableFrom(raw)
                    && type instanceof ParameterizedType map
                    && map.getActualTypeArguments().length == 2) {
                Type[] arguments = map.getActualTypeArguments();
                into.selected.put(
                        ContainerShapes.KEY, visit(path + ContainerShapes.KEY, arguments[0], new Components()));
                into.selected.put(
                        ContainerShapes.VALUE, visit(path + ContainerShapes.VALUE, arguments[1], new Components()));
            } else if (type instanceof ParameterizedType container) {
                return visit(path, container.getActualTypeArguments()[0], into);
            }
            return into;
        }

        private void select(String path, String name, Type type, Components into) {
            String inner = path + "." + name;
            if (isSelected.test(inner.hashCode())) {
                into.selected.put(name, visit(inner, type, new Components()));
            }
        }
    }
}
