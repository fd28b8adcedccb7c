package org.consort.models.encoding;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consort.PlainText;
import org.consort.spi.replication.TypeArguments;

/**
 * The records and enums that implement a sealed interface, directly or through other sealed interfaces. A subtype is
 * identified by its simple name, so that it may move to another package or enclosing type.
 */
final class Subtypes {

    private final Type sealed;
    private final SortedMap<String, Type> byName = new TreeMap<>();

    /**
     * Collects the subtypes of a sealed interface.
     *
     * @throws IllegalArgumentException if two subtypes have the same simple name
     */
    Subtypes(Type sealed) {
        this.sealed = sealed;
        addPermitted(sealed);
    }

    /** Whether a type is a sealed interface that only records and enums implement. */
    static boolean areKnown(Class<?> type) {
        return type.isInterface()
                && type.isSealed()
                && Arrays.stream(type.getPermittedSubclasses())
                        .allMatch(subtype -> subtype.isRecord() || subtype.isEnum() || areKnown(subtype));
    }

    private void addPermitted(Type parent) {
        for (Class<?> subtype : TypeArguments.raw(parent).getPermittedSubclasses()) {
            if (subtype.isInterface()) {
                addPermitted(withArguments(subtype, parent));
                continue;
            }
            Type other = byName.putIfAbsent(subtype.getSimpleName(), withArguments(subtype, parent));
            if (other != null && TypeArguments.raw(other) != subtype) {
                throw new IllegalArgumentException("type " + sealed.getTypeName()
                        + " can't be encoded, because its subtypes " + other.getTypeName() + " and " + subtype.getName()
                        + " have the same simple name: rename one of them");
            }
        }
    }

    /** Returns {@code Ok<String>} for {@code Result<String>}, if {@code Ok<T>} implements {@code Result<T>}. */
    private static Type withArguments(Class<?> subtype, Type parent) {
        if (subtype.getTypeParameters().length == 0 || !(parent instanceof ParameterizedType actual)) {
            return subtype;
        }
        List<Type> declared = Arrays.stream(subtype.getGenericInterfaces())
                .filter(each -> each instanceof ParameterizedType && TypeArguments.raw(each) == actual.getRawType())
                .flatMap(each -> Arrays.stream(((ParameterizedType) each).getActualTypeArguments()))
                .toList();
        return TypeArguments.parameterize(
                subtype,
                Arrays.stream(subtype.getTypeParameters())
                        .<Type>map(variable -> declared.contains(variable)
                                ? actual.getActualTypeArguments()[declared.indexOf(variable)]
                                : TypeArguments.raw(variable))
                        .toList());
    }

    SortedMap<String, Type> byName() {
        return byName;
    }

    /**
     * Returns the subtype with the given simple name.
     *
     * @throws IllegalArgumentException if there is no subtype with this name
     */
    Type named(String name) {
        Type subtype = byName.get(name);
        if (subtype == null) {
            throw new IllegalArgumentException(
                    sealed.getTypeName() + " has no subtype '" + PlainText.line(name) + "', only " + byName.keySet());
        }
        return subtype;
    }

    /**
     * Returns the simple name of the subtype to which a value belongs. For an enum constant, this is the name of its
     * enum.
     */
    String nameOf(Object value) {
        Class<?> type = TypeArguments.raw(sealed).cast(value) instanceof Enum<?> constant
                ? constant.getDeclaringClass()
                : value.getClass();
        return type.getSimpleName();
    }
}
