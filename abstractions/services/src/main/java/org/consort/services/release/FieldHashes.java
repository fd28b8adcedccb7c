package org.consort.services.release;

import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.math.MathContext;
import java.nio.Buffer;
import java.time.Clock;
import java.time.Period;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the values that a new object holds, field by field. Unlike the {@link ReleaseFingerprint}, the hashes include
 * strings, collections and fields that are not final. Such a value may affect the object's behaviour, but it may also
 * be just the name of a node or an initial state, so it is not part of the release. Must not be called on the group's
 * thread.
 */
public final class FieldHashes {

    /** The maximum number of hashes. Any further fields share the last hash. */
    public static final int MAX_FIELDS = 64;

    /** The maximum length of a field's path. A field with a longer one shares the last hash. */
    private static final int MAX_NAME_CHARS = 100;

    private static final int MAX_DEPTH = 64;

    /**
     * The hash of a value that cannot be inspected: a library's object, a cyclic reference, or a collection that
     * another thread is modifying.
     */
    private static final long OPAQUE = 1;

    private final ApplicationClasses application;
    private final Map<Object, Long> known = new IdentityHashMap<>();
    private final Set<Class<?>> hashedClasses = new HashSet<>();

    /** False once a place was skipped that may hold entries. */
    private boolean isComplete = true;

    private FieldHashes(Object root) {
        this.application = new ApplicationClasses(root.getClass());
        known.put(root, OPAQUE);
    }

    /** An object of the application, and the path of fields that leads to it. */
    private record Owner(String path, Object object) {}

    /**
     * Returns a hash for each field that is neither static nor transient, by a path such as {@code this.limits.most}.
     * The fields of the application's nested objects have hashes of their own. Equal values have equal hashes in all
     * JVMs.
     *
     * @param isWanted selects the paths, because hashing a large state takes long
     */
    public static Map<String, Long> of(Object object, Predicate<String> isWanted) {
        FieldHashes hasher = new FieldHashes(object);
        Set<String> names = new HashSet<>();
        TreeMap<String, Long> hashes = new TreeMap<>();
        Deque<Owner> owners = new ArrayDeque<>(List.of(new Owner("this", object)));
        while (!owners.isEmpty()) {
            Owner owner = owners.remove();
            for (Field field : hasher.application.stateFields(owner.object().getClass())) {
                String path = owner.path() + "." + field.getName();
                boolean hasRoom = names.size() < MAX_FIELDS - 1 && path.length() <= MAX_NAME_CHARS;
                String name = hasRoom ? path : "(further fields)";
                names.add(name);
                Optional<Object> nested = hasRoom ? hasher.nested(field, owner.object()) : Optional.empty();
                nested.ifPresent(inner -> owners.add(new Owner(path, inner)));
                if (isWanted.test(name)) {
                    long hash = nested.map(FieldHashes::hashClass)
                            .orElseGet(() -> hasher.hashField(field, owner.object(), 0));
                    hashes.merge(name, hash, FieldHashes::combine);
                }
            }
        }
        return hashes;
    }

    /** Returns one hash for all fields, unless the object has a place that may hold entries and is not hashed. */
    public static OptionalLong ofWhole(Object object) {
        FieldHashes hasher = new FieldHashes(object);
        long hash = hasher.hashOwnObject(object, 0);
        return hasher.isComplete && hasher.hashedClasses.stream().noneMatch(hasher.application::hasOtherReferences)
                ? OptionalLong.of(hash)
                : OptionalLong.empty();
    }

    /** Returns the value of a field if it is one of the application's objects, and has not been seen yet. */
    private Optional<Object> nested(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return Optional.ofNullable(field.get(owner))
                    .filter(value -> isOwn(value) && !(value instanceof Enum))
                    .filter(value -> known.putIfAbsent(value, OPAQUE) == null);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return Optional.empty();
        }
    }

    /**
     * Excludes proxies. The proxy class of a non-public interface is in the application's package, but its numbered
     * name differs between JVMs.
     */
    private boolean isOwn(Object value) {
        return application.contains(value.getClass()) && !(value instanceof Proxy) && !inheritsElements(value);
    }

    /** Returns true for a subclass of a collection such as {@code HashSet}, whose own fields lack the elements. */
    private boolean inheritsElements(Object value) {
        Class<?> base = value.getClass();
        while (application.contains(base)) {
            base = base.getSuperclass();
        }
        return (Collection.class.isAssignableFrom(base) || Map.class.isAssignableFrom(base))
                && !Modifier.isAbstract(base.getModifiers());
    }

    private long hashField(Field field, Object owner, int depth) {
        try {
            field.setAccessible(true);
            return hash(field.get(owner), depth + 1);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            isComplete = false;
            return OPAQUE;
        }
    }

    private long hash(@Nullable Object value, int depth) throws ReflectiveOperationException {
        if (value == null) {
            return 0;
        } else if (value instanceof Enum<?> constant) {
            return hashText(constant.name());
        } else if (isDefinedByText(value)) {
            isComplete &= !(value instanceof Buffer);
            return hashText(value.toString());
        } else if (depth > MAX_DEPTH) {
            isComplete = false;
            return OPAQUE;
        }
        Long earlier = known.putIfAbsent(value, OPAQUE);
        if (earlier != null) {
            return earlier;
        }
        long hash = isOwn(value) ? hashOwnObject(value, depth) : hashContainer(value, depth);
        known.put(value, hash);
        return hash;
    }

    /** The class name of a lambda is left out, because it differs between JVMs. */
    private static long hashClass(Object object) {
        return object.getClass().isHidden() ? 0 : hashText(object.getClass().getName());
    }

    private long hashOwnObject(Object object, int depth) {
        hashedClasses.add(object.getClass());
        long hash = hashClass(object);
        for (Field field : application.stateFields(object.getClass())) {
            hash = combine(hash, hashField(field, object, depth));
        }
        return hash;
    }

    /**
     * Hashes the elements of a container. Their order is ignored for maps and for collections other than lists, because
     * it may differ between JVMs.
     */
    private long hashContainer(Object container, int depth) throws ReflectiveOperationException {
        if (container.getClass().isArray() && !(container instanceof Object[])) {
            // Hash an array of primitives directly. It may be a large preallocated state, so boxing its elements would
            // be too expensive.
            return Arrays.deepHashCode(new Object[] {container});
        }
        boolean isOrdered = !(container instanceof Map || container instanceof Collection) || container instanceof List;
        long hash = OPAQUE;
        for (Object element : elements(container)) {
            long next = hash(element, depth + 1);
            hash = isOrdered ? combine(hash, next) : hash + combine(OPAQUE, next);
        }
        return hash;
    }

    /** Returns the elements of a container. */
    private Iterable<?> elements(Object value) throws ReflectiveOperationException {
        if (value instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (value instanceof Annotation && value instanceof Proxy) {
            List<Object> elements = new ArrayList<>();
            for (Method element : ReleaseFingerprint.elementsOf(value)) {
                element.setAccessible(true);
                elements.add(element.invoke(value));
            }
            return elements;
        } else if (!isOfJdk(value) && !isLocalCollection(value)) {
            isComplete = false;
            return List.of();
        } else if (value instanceof Collection<?> collection) {
            return collection;
        } else if (value instanceof Map<?, ?> map) {
            return () -> map.entrySet().stream()
                    .<Object>map(entry -> Arrays.asList(entry.getKey(), entry.getValue()))
                    .iterator();
        } else if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        } else if (value instanceof AtomicReference<?> reference) {
            return Optional.ofNullable(reference.get()).stream().toList();
        }
        isComplete &= value instanceof Number;
        return List.of();
    }

    /** Returns false for the clients of remote collections, whose elements change and may be slow to read. */
    static boolean isLocalCollection(Object value) {
        boolean isPlain = value instanceof AbstractCollection
                || value instanceof AbstractMap
                || value instanceof Serializable && (value instanceof Collection || value instanceof Map);
        return isPlain
                && !(value instanceof Proxy)
                && !value.getClass().getName().startsWith("org.consort.objects.");
    }

    /**
     * Returns true for JDK values that are fully described by their {@code toString}: numbers, strings, paths,
     * addresses, times and the like. Atomic numbers are not among them, because they are counters.
     */
    private static boolean isDefinedByText(Object value) {
        return isOfJdk(value)
                && (value instanceof Comparable
                        || value instanceof MathContext
                        || value instanceof Clock
                        || value instanceof DateTimeFormatter
                        || value instanceof AtomicBoolean
                        || value instanceof Pattern
                        || value instanceof ZoneId
                        || value instanceof Period
                        || value instanceof Locale
                        || value instanceof Currency
                        || ReleaseFingerprint.isParameter(value.getClass()));
    }

    private static boolean isOfJdk(Object value) {
        return value.getClass().getClassLoader() == null;
    }

    private static long hashText(String text) {
        return text.chars().asLongStream().reduce(OPAQUE, FieldHashes::combine);
    }

    /** Uses the finalizer of SplitMix64, so that sums of different hashes rarely collide. */
    private static long combine(long hash, long next) {
        long mixed = hash * 0x9e3779b97f4a7c15L + next;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
