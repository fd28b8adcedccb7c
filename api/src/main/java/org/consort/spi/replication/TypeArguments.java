package org.consort.spi.replication;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the type variables of a generic type, for encodings that need the types of its components. In
 * {@code Pair<String, Integer>}, for example, the variables of the record {@code Pair<A, B>} resolve to {@code String}
 * and {@code Integer}. Immutable.
 */
public final class TypeArguments {

    private record Generic(
            Class<?> raw, List<Type> arguments, @Nullable Type owner) implements ParameterizedType {
        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return owner;
        }

        @Override
        public String toString() {
            return arguments.stream()
                    .map(Type::getTypeName)
                    .collect(Collectors.joining(", ", raw.getTypeName() + "<", ">"));
        }
    }

    private record GenericArray(Type component) implements GenericArrayType {
        @Override
        public Type getGenericComponentType() {
            return component;
        }

        @Override
        public String toString() {
            return component.getTypeName() + "[]";
        }
    }

    private final Map<TypeVariable<?>, Type> arguments = new HashMap<>();

    private TypeArguments() {}

    /** Returns the type arguments of the given type. There are none if the type is not generic, or is a raw type. */
    public static TypeArguments of(Type type) {
        TypeArguments of = new TypeArguments();
        if (type instanceof ParameterizedType generic) {
            TypeVariable<?>[] variables = raw(generic).getTypeParameters();
            for (int i = 0; i < variables.length; i++) {
                of.arguments.put(variables[i], generic.getActualTypeArguments()[i]);
            }
        }
        return of;
    }

    /**
     * Returns a generic class or interface with these arguments, such as {@code List<String>}.
     *
     * @throws IllegalArgumentException if there is not one argument for each type variable
     */
    public static Type parameterize(Class<?> raw, List<Type> arguments) {
        if (arguments.size() != raw.getTypeParameters().length) {
            throw new IllegalArgumentException(raw.getName() + " needs " + raw.getTypeParameters().length
                    + " type arguments, not " + arguments.size());
        }
        return new Generic(raw, List.copyOf(arguments), raw.getDeclaringClass());
    }

    /**
     * Replaces the type variables in a type. Variables without an argument, and wildcards, are replaced by the class or
     * interface that they extend.
     *
     * @return a class, a parameterized type, or an array of one
     */
    public Type resolve(Type type) {
        if (type instanceof TypeVariable<?> variable) {
            Type argument = arguments.get(variable);
            return argument == null ? raw(variable) : argument;
        } else if (type instanceof WildcardType wildcard) {
            return resolve(wildcard.getUpperBounds()[0]);
        } else if (type instanceof GenericArrayType array) {
            Type component = resolve(array.getGenericComponentType());
            return component instanceof Class<?> known ? known.arrayType() : new GenericArray(component);
        } else if (type instanceof ParameterizedType generic) {
            return new Generic(
                    raw(generic),
                    Arrays.stream(generic.getActualTypeArguments())
                            .map(this::resolve)
                            .toList(),
                    generic.getOwnerType());
        }
        return type;
    }

    /** The class or interface of a type, without type arguments. */
    public static Class<?> raw(Type type) {
        if (type instanceof ParameterizedType generic) {
            return (Class<?>) generic.getRawType();
        } else if (type instanceof TypeVariable<?> variable) {
            return raw(variable.getBounds()[0]);
        } else if (type instanceof WildcardType wildcard) {
            return raw(wildcard.getUpperBounds()[0]);
        } else if (type instanceof GenericArrayType array) {
            return raw(array.getGenericComponentType()).arrayType();
        }
        return (Class<?>) type;
    }
}
