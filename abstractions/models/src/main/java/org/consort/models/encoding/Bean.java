package org.consort.models.encoding;

import java.io.Externalizable;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a JavaBean: one for each field that is neither static nor transient. A field is matched with its
 * getter and setter by name, and a class with any other field is refused, because that state would be lost. Getters and
 * setters without a field are taken to be derived from the others.
 */
final class Bean {

    /**
     * One property.
     *
     * @param setter null for a collection or map that is filled through its getter, as in the classes of JAXB
     */
    record Property(
            String name, Type type, Method getter, @Nullable Method setter) {}

    /** A public method, with the type arguments of the class that declares it. */
    private record Accessor(Method method, TypeArguments arguments) {}

    /** What naming conventions add to a field's name: {@code _id}, {@code m_id}, {@code mId}, {@code isOpen}. */
    private static final Pattern AFFIX = Pattern.compile("^(m?_|(m|f|is)(?=\\p{Lu}))|_$");

    private static final Pattern GETTER = Pattern.compile("^(get|is)(?=.)");

    /** Holds only classes of the JDK, so that an application's class does not keep this bundle loaded. */
    private static final ClassValue<Optional<String>> PROBLEMS = new ClassValue<>() {
        @Override
        protected Optional<String> computeValue(Class<?> type) {
            try {
                new Bean(type).checkCollections();
                return Optional.empty();
            } catch (IllegalArgumentException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
    };

    private final Class<?> type;
    private final List<Accessor> accessors = new ArrayList<>();
    private final SortedMap<String, Property> properties = new TreeMap<>();

    /** Finds the properties of a type that has no {@link #problem}. */
    Bean(Type generic) {
        type = TypeArguments.raw(generic);
        checkClass();
        List<Field> fields = new ArrayList<>();
        for (Type level = generic; level != Object.class; ) {
            Class<?> raw = TypeArguments.raw(level);
            checkAncestor(raw);
            TypeArguments arguments = TypeArguments.of(level);
            Arrays.stream(raw.getDeclaredMethods())
                    .filter(method -> Modifier.isPublic(method.getModifiers())
                            && !Modifier.isStatic(method.getModifiers())
                            && !method.isBridge())
                    .sorted(Comparator.comparing(Method::getName))
                    .forEach(method -> accessors.add(new Accessor(method, arguments)));
            state(raw).forEach(fields::add);
            level = arguments.resolve(raw.getGenericSuperclass());
        }
        require(!fields.isEmpty(), "it has no properties");
        for (Field field : fields) {
            Property property = property(field);
            require(
                    properties.put(property.name(), property) == null,
                    "two of its fields belong to the property '" + property.name() + "': rename one of them");
        }
    }

    /** Returns why a class is not a JavaBean whose whole state can be encoded, or empty if it is one. */
    static Optional<String> problem(Class<?> type) {
        return PROBLEMS.get(type);
    }

    /** Returns true for the JDK's classes, which keep state in transient fields. */
    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    /** Throws an {@code IllegalArgumentException} if a value has fields that its declared class lacks. */
    static void requireNoMoreState(Object value, Class<?> declared) {
        for (Class<?> level = value.getClass(); level != null && level != declared; level = level.getSuperclass()) {
            Optional<Field> field = state(level).findFirst();
            if (field.isPresent()) {
                throw new IllegalArgumentException("a " + value.getClass().getName() + " can't be encoded as a "
                        + declared.getName() + ", because its field '"
                        + field.get().getName()
                        + "' would be lost: declare the value's own class, or copy the value");
            }
        }
    }

    private static Stream<Field> state(Class<?> level) {
        return Arrays.stream(level.getDeclaredFields())
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(field -> !field.isSynthetic());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private void checkClass() {
        require(!isOfJdk(type), "it is a class of the JDK");
        require(!Modifier.isAbstract(type.getModifiers()), "it is abstract, and the bytes never name a class");
        require(Modifier.isPublic(type.getModifiers()), "it is not public");
        require(
                Arrays.stream(type.getConstructors()).anyMatch(each -> each.getParameterCount() == 0),
                "it has no public constructor without parameters");
        require(!isContainer(type), "it is a collection or map");
    }

    private void checkAncestor(Class<?> level) {
        require(!isOfJdk(level), "it inherits state from " + level.getName());
        boolean serializesItself = Externalizable.class.isAssignableFrom(type)
                || Arrays.stream(level.getDeclaredMethods())
                        .anyMatch(method -> method.getName().equals("writeObject"));
        for (Field field : level.getDeclaredFields()) {
            require(
                    !(serializesItself && Modifier.isTransient(field.getModifiers())),
                    "its own serialization may write the transient field '" + field.getName()
                            + "', which would be lost");
        }
    }

    private static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    private Property property(Field field) {
        String advice = ": add one, or declare the field transient";
        Accessor getter = getter(field.getName())
                .or(() -> getter(AFFIX.matcher(field.getName()).replaceAll("")))
                .orElseThrow(() -> new IllegalArgumentException(
                        "its field '" + field.getName() + "' has no public getter of that name" + advice));
        String suffix = suffix(getter.method());
        Type valueType = getter.arguments().resolve(getter.method().getGenericReturnType());
        Class<?> raw = TypeArguments.raw(valueType);
        Optional<Method> setter = setter("set" + suffix, raw);
        require(
                setter.isPresent() || isContainer(raw),
                "its field '" + field.getName() + "' has no public method set" + suffix + "(" + raw.getSimpleName()
                        + ")" + advice);
        // As in the JavaBeans specification, getName has the property "name", and getURL has "URL".
        String name = suffix.length() > 1 && Character.isUpperCase(suffix.charAt(1))
                ? suffix
                : Character.toLowerCase(suffix.charAt(0)) + suffix.substring(1);
        return new Property(
                name,
                valueType,
                callable(getter.method()),
                setter.map(this::callable).orElse(null));
    }

    private static String suffix(Method getter) {
        return GETTER.matcher(getter.getName()).replaceFirst("");
    }

    private Optional<Accessor> getter(String name) {
        return accessors.stream()
                .filter(each -> isGetter(each.method()) && suffix(each.method()).equalsIgnoreCase(name))
                .findFirst();
    }

    private static boolean isGetter(Method method) {
        return method.getParameterCount() == 0
                && (method.getName().startsWith("get")
                        ? method.getReturnType() != void.class
                        : method.getName().startsWith("is") && boxed(method.getReturnType()) == Boolean.class);
    }

    /** Returns the setter that takes the getter's type, or else the only one that accepts it. */
    private Optional<Method> setter(String name, Class<?> valueType) {
        Map<String, Method> accepting = new TreeMap<>();
        for (Accessor each : accessors) {
            Method method = each.method();
            if (method.getName().equals(name) && method.getParameterCount() == 1) {
                Class<?> parameter = TypeArguments.raw(each.arguments().resolve(method.getGenericParameterTypes()[0]));
                if (parameter == valueType) {
                    return Optional.of(method);
                } else if (parameter.isAssignableFrom(boxed(valueType))) {
                    accepting.putIfAbsent(parameter.getName(), method);
                }
            }
        }
        return accepting.values().stream().findFirst().filter(only -> accepting.size() == 1);
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Looks a method up in the bean's own class, which has a bridge to it if its declaring class is not public. */
    private Method callable(Method declared) {
        try {
            Method method = type.getMethod(declared.getName(), declared.getParameterTypes());
            method.trySetAccessible();
            return method;
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException("it lacks the method " + declared, e);
        }
    }

    /** Checks that a getter without a setter returns the bean's own collection, and not a copy or a read-only view. */
    private void checkCollections() {
        for (Property property : properties.values()) {
            if (property.setter() == null) {
                String problem = "its property '" + property.name() + "' has no setter, and "
                        + property.getter().getName() + "() does not return the bean's own modifiable collection";
                try {
                    Object bean = type.getConstructor().newInstance();
                    Object own = property.getter().invoke(bean);
                    Object other =
                            property.getter().invoke(type.getConstructor().newInstance());
                    require(
                            own != null
                                    && own != other
                                    && own == property.getter().invoke(bean),
                            problem);
                    set(bean, property, null);
                } catch (ReflectiveOperationException | UnsupportedOperationException e) {
                    throw new IllegalArgumentException(problem + ": " + Objects.requireNonNullElse(e.getCause(), e), e);
                }
            }
        }
    }

    /** Returns the properties in the order of their names. */
    List<Property> properties() {
        return List.copyOf(properties.values());
    }

    /** Sets the properties of a new instance to values that are in the order of {@link #properties}. */
    void fill(Object bean, @Nullable Object[] values) throws ReflectiveOperationException {
        int i = 0;
        for (Property property : properties.values()) {
            set(bean, property, values[i++]);
        }
        // A setter may have reset or counted up an earlier property.
        i = 0;
        for (Property property : properties.values()) {
            Object value = values[i++];
            if (!isContainer(property.getter().getReturnType())
                    && !Objects.deepEquals(value, property.getter().invoke(bean))) {
                set(bean, property, value);
            }
        }
    }

    @SuppressWarnings("unchecked") // The value was decoded with the getter's type.
    private void set(Object bean, Property property, @Nullable Object value) throws ReflectiveOperationException {
        Method setter = property.setter();
        if (setter == null) {
            Object own = property.getter().invoke(bean);
            if (own instanceof Map<?, ?> map) {
                map.clear();
                ((Map<Object, Object>) map).putAll(value == null ? Map.of() : (Map<?, ?>) value);
            } else {
                Collection<Object> collection = (Collection<Object>) Objects.requireNonNull(own);
                collection.clear();
                collection.addAll(value == null ? List.of() : (Collection<?>) value);
            }
        } else if (value != null || property.getter().invoke(bean) != null) {
            // A property that was never set is left alone, because its setter may refuse null.
            Object result = setter.invoke(bean, value);
            if (type.isInstance(result) && result != bean && result != value) {
                throw new IllegalArgumentException(type.getName() + "." + setter.getName()
                        + " returns a copy, so its value would be lost: let it change the bean");
            }
        }
    }
}
