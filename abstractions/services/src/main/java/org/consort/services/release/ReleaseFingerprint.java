package org.consort.services.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.ProtectionDomain;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The default name of an object's release: a hash of its code, a hyphen, and a hash of its parameters.
 * {@link org.consort.service.ServiceBuilder#release} defines what the two hashes include. Must not be called on the
 * group's thread.
 */
public final class ReleaseFingerprint {

    private static final int SHOWN_BYTES = 4;

    /**
     * The non-primitive value types that count as parameters. Strings do not count, because they are mostly names and
     * paths that differ between nodes.
     */
    private static final Set<Class<?>> VALUE_TYPES = Set.of(
            BigDecimal.class,
            BigInteger.class,
            Duration.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    /** For each class, a hash of the class files that it depends on. */
    private static final ClassValue<String> CODE = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            MessageDigest digest = sha256();
            try {
                ClassFiles.visit(type, digest::update);
                return HexFormat.of().formatHex(digest.digest());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final ApplicationClasses application;
    private final Set<ProtectionDomain> jars = new HashSet<>();
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final StringBuilder code = new StringBuilder();
    private final StringBuilder parameters = new StringBuilder();

    private ReleaseFingerprint(Class<?> root) {
        this.application = new ApplicationClasses(root);
    }

    /**
     * Computes the fingerprint of a service's object.
     *
     * @throws IllegalArgumentException if the code or a field can't be read
     */
    public static String of(String service, Object object) {
        ReleaseFingerprint fingerprint = new ReleaseFingerprint(object.getClass());
        try {
            requireClassFile(object.getClass());
            fingerprint.addObject(object);
        } catch (UncheckedIOException | ReflectiveOperationException | InaccessibleObjectException | LinkageError e) {
            throw unidentified(service, e);
        }
        return hash(fingerprint.code) + "-" + hash(fingerprint.parameters);
    }

    /**
     * Computes the fingerprint of an object's code alone, for an object that need not be deterministic and whose fields
     * may therefore differ between nodes. A generated subclass, such as a proxy, counts as its superclass. All objects
     * without a class file have one fingerprint.
     */
    public static String ofCode(String service, Object object) {
        Class<?> type = object.getClass();
        while (type != Object.class && ClassFiles.locate(type).isEmpty()) {
            type = type.getSuperclass();
        }
        try {
            return hash(type == Object.class ? "" : CODE.get(type));
        } catch (UncheckedIOException e) {
            throw unidentified(service, e);
        }
    }

    private static IllegalArgumentException unidentified(String service, Throwable cause) {
        return new IllegalArgumentException(
                "service '" + service + "': the release of the object can't be identified (" + cause.getMessage()
                        + "). Name the release with ServiceBuilder.release, or with the service property"
                        + " consort.service.release",
                cause);
    }

    /**
     * Returns true if both release names are fingerprints with the same code hash. Their parameter hashes may differ.
     */
    public static boolean haveSameCode(String release, String other) {
        return release.matches("\\p{XDigit}{8}-\\p{XDigit}{8}")
                && release.regionMatches(0, other, 0, release.indexOf('-') + 1);
    }

    /**
     * Adds an object's code and parameters to the fingerprint. Only final fields are followed, because the other fields
     * hold the service's state.
     */
    private void addObject(Object object) throws ReflectiveOperationException {
        if (!visited.add(object)) {
            return;
        }
        Class<?> actual = object.getClass();
        if (object instanceof Proxy
                ? Arrays.stream(actual.getInterfaces()).anyMatch(application::contains)
                : application.contains(actual) && !actual.isHidden()) {
            requireClassFile(actual);
        }
        for (Class<?> type = actual; application.contains(type); type = type.getSuperclass()) {
            if (jars.add(type.getProtectionDomain())) {
                code.append(CODE.get(type));
            }
            Field[] fields = type.getDeclaredFields();
            Arrays.sort(fields, Comparator.comparing(Field::getName));
            for (Field field : fields) {
                int modifiers = field.getModifiers();
                // Skip synthetic static fields, because their values depend on the options of the JVM.
                boolean isIncluded = !Modifier.isStatic(modifiers) || !field.isSynthetic();
                if (isIncluded && Modifier.isFinal(modifiers) && !Modifier.isTransient(modifiers)) {
                    field.setAccessible(true);
                    addValue(field.get(object));
                }
            }
        }
    }

    private void addValue(@Nullable Object value) throws ReflectiveOperationException {
        if (value == null) {
            parameters.append("null ");
        } else if (value instanceof Optional<?> optional) {
            addValue(optional.orElse(null));
        } else if (isParameter(value.getClass())) {
            parameters
                    .append(value instanceof Enum<?> constant ? constant.name() : value)
                    .append(' ');
        } else if (value instanceof Annotation && value instanceof Proxy) {
            addElements(value);
        } else {
            addObject(value);
        }
    }

    /**
     * Returns the elements of an annotation instance, sorted by name. Declarative Services passes the configuration of
     * a component as such an annotation.
     */
    static List<Method> elementsOf(Object configuration) {
        return Arrays.stream(configuration.getClass().getInterfaces()[0].getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    private void addElements(Object configuration) throws ReflectiveOperationException {
        for (Method element : elementsOf(configuration)) {
            if (isParameter(element.getReturnType())) {
                element.setAccessible(true);
                addValue(element.invoke(configuration));
            }
        }
    }

    /** Rejects a generated class such as a proxy, because its fields reveal nothing about the object behind it. */
    private static void requireClassFile(Class<?> type) throws ClassNotFoundException {
        if (ClassFiles.locate(type).isEmpty()) {
            throw new ClassNotFoundException(type.getName() + " is a generated class, such as a proxy");
        }
    }

    static boolean isParameter(Class<?> type) {
        return MethodType.methodType(type).unwrap().returnType().isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || VALUE_TYPES.contains(type);
    }

    private static String hash(CharSequence text) {
        byte[] digest = sha256().digest(text.toString().getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, SHOWN_BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
