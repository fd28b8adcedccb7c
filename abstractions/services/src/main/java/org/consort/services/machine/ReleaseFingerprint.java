package org.consort.services.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The default name of an object's release: a hash of its code, a hyphen, and a hash of its parameters.
 * {@link org.consort.service.ServiceBuilder#release} defines what these include. Any thread except the group's.
 */
final class ReleaseFingerprint {

    private static final int SHOWN_BYTES = 4;

    /** Strings are not parameters, because they are mostly names and paths that differ between nodes. */
    private static final Set<Class<?>> VALUE_TYPES = Set.of(BigDecimal.class, BigInteger.class, Duration.class);

    /** For each class, a hash of the class files that it depends on; empty if the class is generated. */
    private static final ClassValue<String> CODE = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            MessageDigest digest = sha256();
            try {
                return ClassFiles.visit(type, digest::update) ? HexFormat.of().formatHex(digest.digest()) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final Class<?> root;
    private final StringBuilder code = new StringBuilder();
    private final StringBuilder parameters = new StringBuilder();

    private ReleaseFingerprint(Class<?> root) {
        this.root = root;
    }

    /** @throws IllegalArgumentException if the code or a parameter can't be read */
    static String of(String service, Object object) {
        ReleaseFingerprint fingerprint = new ReleaseFingerprint(object.getClass());
        try {
            if (fingerprint.addCode(object.getClass()).isEmpty()) {
                throw new IOException(object.getClass().getName() + " has no class file");
            }
            fingerprint.addFields(object);
        } catch (IOException | UncheckedIOException | IllegalAccessException | LinkageError e) {
            throw new IllegalArgumentException(
                    "service '" + service + "': the release of the object can't be identified (" + e.getMessage()
                            + "). Name the release with ServiceBuilder.release, or with the service property"
                            + " consort.service.release",
                    e);
        }
        return hash(fingerprint.code) + "-" + hash(fingerprint.parameters);
    }

    /** The code of a lambda is in its nest host, and the code of a generated subclass is in its superclass. */
    private String addCode(Class<?> type) {
        String hash = hierarchy(type.isHidden() ? type.getNestHost() : type)
                .map(CODE::get)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
        code.append(hash);
        return hash;
    }

    private void addFields(Object object) throws IllegalAccessException {
        List<Field> fields = hierarchy(object.getClass())
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()).sorted(Comparator.comparing(Field::getName)))
                .filter(field -> Modifier.isFinal(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()))
                // The compiler's static fields depend on the JVM's options, and a record's constants lead to a cycle.
                .filter(field ->
                        !Modifier.isStatic(field.getModifiers()) || !field.isSynthetic() && !(object instanceof Record))
                .toList();
        for (Field field : fields) {
            if (field.trySetAccessible()) {
                addValue(field.get(object));
            } else if (isParameter(field.getType()) || field.getType().isRecord()) {
                throw new IllegalAccessException("the package of " + field + " is not open");
            }
        }
    }

    private void addValue(@Nullable Object value) throws IllegalAccessException {
        if (value == null) {
            return;
        } else if (isParameter(value.getClass())) {
            parameters
                    .append(value instanceof Enum<?> constant ? constant.name() : value)
                    .append(' ');
            return;
        }
        if (value.getClass().getProtectionDomain() == root.getProtectionDomain()) {
            addCode(value.getClass());
        }
        if (value instanceof Record && !isConsorts(value.getClass())) {
            addFields(value);
        }
    }

    /** Records such as {@link org.consort.MemberId} describe the node, and not the application. */
    private boolean isConsorts(Class<?> type) {
        return type.getName().startsWith("org.consort.")
                && !type.getPackageName().equals(root.getPackageName());
    }

    private static boolean isParameter(Class<?> type) {
        return MethodType.methodType(type).unwrap().returnType().isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || VALUE_TYPES.contains(type);
    }

    /** The class and its superclasses, without the classes of the JDK. */
    private static Stream<Class<?>> hierarchy(Class<?> type) {
        return Stream.iterate(
                type,
                each -> each.getClassLoader() != null && each.getClassLoader() != ClassLoader.getPlatformClassLoader(),
                Class::getSuperclass);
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
