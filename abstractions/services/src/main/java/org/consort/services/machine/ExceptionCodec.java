package org.consort.services.machine;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.ConsortException;
import org.consort.service.ServiceInvocationException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceMethod;

/**
 * Carries an exception of a service to its caller: its class, its message and the fields that the application added.
 */
final class ExceptionCodec {

    private static final int MAX_FIELDS = 64;

    /** Stands for the argument of a constructor that builds its own message. */
    private static final String ARGUMENT = "\0";

    private final ServiceMethod method;
    private final ValueEncoding encoding;
    private final boolean isEndpoint;

    /** @param isEndpoint whether callers expect every exception in its own class, as from other OSGi providers */
    ExceptionCodec(ServiceMethod method, ValueEncoding encoding, boolean isEndpoint) {
        this.method = method;
        this.encoding = encoding;
        this.isEndpoint = isEndpoint;
    }

    /** Writes the fields that can be encoded. Writes nothing if the exception has no fields of its own. */
    static void writeFields(Throwable failure, ValueEncoding encoding, ByteWriter out) {
        for (Field field : fields(failure)) {
            try {
                BoundedOutput bytes = new BoundedOutput(ServiceCall.MAX_RESULT_BYTES / (2 * MAX_FIELDS));
                encoding.write(field.get(failure), field.getGenericType(), bytes);
                out.putText(key(field)).putBytes(bytes.toByteArray());
            } catch (IOException | IllegalAccessException | RuntimeException e) {
                // The exception matters more than this field. The caller's copy says which fields it lacks.
            }
        }
    }

    private static List<Field> fields(Throwable failure) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> type = failure.getClass(); type != Throwable.class; type = type.getSuperclass()) {
            Arrays.stream(type.getDeclaredFields())
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .filter(field -> !field.isSynthetic())
                    .forEach(fields::add);
        }
        fields.forEach(Field::trySetAccessible);
        return fields.subList(0, Math.min(MAX_FIELDS, fields.size()));
    }

    private static String key(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }

    /**
     * Returns the exception for the caller.
     *
     * @param names the thrown class and its superclasses
     * @param fields what {@link #writeFields} wrote
     */
    Throwable read(List<String> names, String message, ByteReader fields) {
        for (String name : names) {
            Optional<Throwable> created =
                    expected(name, name.equals(names.get(0))).flatMap(type -> create(type, message));
            if (created.isPresent()) {
                readFields(created.get(), fields);
                if (!name.equals(names.get(0))) {
                    created.get()
                            .addSuppressed(new IllegalStateException("the service threw the subclass " + names.get(0)
                                    + ", which this node lacks or can't construct"));
                }
                return created.get();
            }
        }
        return new ServiceInvocationException(names.isEmpty() ? "unknown" : names.get(0), message);
    }

    /**
     * Returns the class if the caller may get an exception of it. Consort's own exceptions must be declared, because
     * they would seem to describe this call.
     */
    private Optional<Class<?>> expected(String name, boolean isThrownClass) {
        for (Class<?> declared : method.exceptionTypes()) {
            if (declared.getName().equals(name)) {
                return Optional.of(declared);
            }
        }
        try {
            Class<?> type = Class.forName(
                    name, false, method.method().getDeclaringClass().getClassLoader());
            Class<?> undeclared = method.isAsynchronous() ? Exception.class : RuntimeException.class;
            boolean isExpected = isEndpoint && isThrownClass && undeclared.isAssignableFrom(type)
                    || method.exceptionTypes().stream().anyMatch(declared -> declared.isAssignableFrom(type));
            boolean isOwn = ConsortException.class.isAssignableFrom(type) || type == ServiceInvocationException.class;
            return isExpected && !isOwn && Exception.class.isAssignableFrom(type)
                    ? Optional.of(type)
                    : Optional.empty();
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }

    private static Optional<Throwable> create(Class<?> type, String message) {
        Optional<Throwable> created = construct(type, message);
        if (created.filter(each -> !message.equals(ResultCodec.message(each))).isEmpty()) {
            return created.or(() -> construct(type));
        }
        String[] around =
                construct(type, ARGUMENT).map(ResultCodec::message).orElse("").split(ARGUMENT, -1);
        boolean fits = around.length == 2
                && message.startsWith(around[0])
                && message.substring(around[0].length()).endsWith(around[1]);
        return fits
                ? construct(type, message.substring(around[0].length(), message.length() - around[1].length()))
                : created;
    }

    private static Optional<Throwable> construct(Class<?> type, String... arguments) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Arrays.stream(arguments).map(String::getClass).toArray(Class<?>[]::new));
            constructor.trySetAccessible();
            return Optional.of((Throwable) constructor.newInstance((Object[]) arguments));
        } catch (ReflectiveOperationException | LinkageError e) {
            return Optional.empty();
        }
    }

    private void readFields(Throwable created, ByteReader in) {
        Map<String, ByteBuffer> sent = new HashMap<>();
        while (in.hasRemaining()) {
            sent.put(in.getText(), in.getBytesView(ServiceCall.MAX_RESULT_BYTES));
        }
        for (Field field : fields(created)) {
            try {
                ByteBuffer bytes = sent.get(key(field));
                if (bytes == null) {
                    throw new IllegalArgumentException("the service has not sent it");
                }
                field.set(created, encoding.read(bytes, field.getGenericType()));
            } catch (IllegalAccessException | RuntimeException e) {
                created.addSuppressed(new IllegalStateException(
                        "the field " + key(field) + " lacks its value: " + ResultCodec.message(e)));
            }
        }
    }
}
