package org.consort.models.encoding;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;

/**
 * The named parts of a record, of a {@link Bean}, or of a data transfer object (DTO) as OSGi defines it: a class with a
 * public constructor without parameters, whose fields are all public and not final. The parts of a bean or DTO are in
 * the order of their names.
 */
final class Struct {

    /**
     * One component of a record, property of a bean, or field of a DTO.
     *
     * @param accessor the record's accessor method, the bean's getter, or the DTO's field
     */
    record Part(String name, Type type, AccessibleObject accessor) {}

    private final Class<?> type;
    private final List<Part> parts = new ArrayList<>();
    private final Constructor<?> constructor;
    private final @Nullable Bean bean;

    Struct(Type generic) {
        type = TypeArguments.raw(generic);
        TypeArguments arguments = TypeArguments.of(generic);
        RecordComponent[] components = type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
        for (RecordComponent component : components) {
            parts.add(new Part(
                    component.getName(), arguments.resolve(component.getGenericType()), component.getAccessor()));
        }
        bean = type.isRecord() || isDto(type) ? null : new Bean(generic);
        if (bean != null) {
            bean.properties().forEach(each -> parts.add(new Part(each.name(), each.type(), each.getter())));
        } else if (!type.isRecord()) {
            fields(type)
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(field ->
                            parts.add(new Part(field.getName(), arguments.resolve(field.getGenericType()), field)));
        }
        parts.forEach(part -> part.accessor().setAccessible(true));
        try {
            constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " is neither a record nor a DTO", e);
        }
        constructor.setAccessible(true);
    }

    static boolean isStruct(Class<?> type) {
        return type.isRecord() || isDto(type) || Bean.problem(type).isEmpty();
    }

    private static boolean isDto(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && Arrays.stream(type.getConstructors()).anyMatch(each -> each.getParameterCount() == 0)
                && fields(type).findAny().isPresent()
                && fields(type)
                        .allMatch(field ->
                                Modifier.isPublic(field.getModifiers()) && !Modifier.isFinal(field.getModifiers()));
    }

    private static Stream<Field> fields(@Nullable Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(
                        fields(type.getSuperclass()),
                        Arrays.stream(type.getDeclaredFields())
                                .filter(field -> !Modifier.isStatic(field.getModifiers())));
    }

    List<Part> parts() {
        return parts;
    }

    boolean isBean() {
        return bean != null;
    }

    /** Throws an {@code IllegalArgumentException} if a value is of a subclass that has more state. */
    void checkClassOf(Object value) {
        Bean.requireNoMoreState(value, type);
    }

    @Nullable
    Object get(Object value, Part part) {
        try {
            return part.accessor() instanceof Field field ? field.get(value) : ((Method) part.accessor()).invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getName() + " can't be read: " + Objects.requireNonNullElse(e.getCause(), e), e);
        }
    }

    /** Creates an instance from the values of its parts. */
    Object create(@Nullable Object[] values) {
        try {
            if (type.isRecord()) {
                return constructor.newInstance(values);
            }
            Object instance = constructor.newInstance();
            if (bean != null) {
                bean.fill(instance, values);
                return instance;
            }
            for (int i = 0; i < values.length; i++) {
                ((Field) parts.get(i).accessor()).set(instance, values[i]);
            }
            return instance;
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getName() + " can't be created from the received values: "
                            + Objects.requireNonNullElse(e.getCause(), e),
                    e);
        }
    }
}
