package org.consort.spring.boot;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.spi.replication.TypeArguments;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;

/**
 * Encodes ordinary beans with a copy of the application's Jackson mapper. The copy ignores unknown properties, so that
 * a bean can change between two deployments. It allows neither polymorphic typing by class name, nor properties of type
 * {@link Class}.
 */
final class JsonEncoding implements ValueEncoding {

    private static final String NO_CLASSES = "a stored value must not choose a class: use an enum or a name";

    private final Supplier<Mapper> mapper;

    /** Creates the encoding. The application's mapper is looked up only when it is first needed. */
    JsonEncoding(BeanFactory beans) {
        mapper = SingletonSupplier.of(() -> find(beans));
    }

    /** A common interface for the mappers of Jackson 2 and Jackson 3. */
    private interface Mapper {
        byte[] write(@Nullable Object value, Type type) throws IOException;

        @Nullable
        Object read(byte[] json, Type type) throws IOException;

        /** Parses JSON into the tree of maps, lists and values that {@link JsonLeaves} takes. */
        @Nullable
        Object tree(byte[] json) throws IOException;
    }

    private static Mapper find(BeanFactory beans) {
        ClassLoader loader = JsonEncoding.class.getClassLoader();
        Mapper found = ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", loader) ? Jackson3.of(beans) : null;
        if (found == null && ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader)) {
            found = Jackson2.of(beans);
        }
        if (found == null) {
            throw new IllegalArgumentException("the application has no Jackson mapper, or several and no primary one");
        }
        return found;
    }

    @Override
    public String name() {
        return "json";
    }

    @Override
    public void check(Type type) {
        try {
            var unused = mapper.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("type " + type.getTypeName() + " needs Jackson, but " + e.getMessage()
                    + ": add spring-boot-starter-json, use a record, or pass a Codec");
        }
    }

    /**
     * Writes a value after checking that it survives a round trip. Jackson can write values that it cannot read back,
     * or reads back only in part, and such values must not be stored.
     */
    @Override
    public void write(@Nullable Object value, Type type, OutputStream out) throws IOException {
        byte[] json;
        try {
            json = mapper.get().write(value, type);
            Object read = mapper.get().read(json, type);
            if (value != null
                    && read != null
                    && read.getClass() == TypeArguments.raw(type)
                    && isSubclass(value, read)) {
                throw new IOException(
                        "it is a " + value.getClass().getName() + ", which needs @JsonTypeInfo with names");
            }
            Optional<String> lost = leaves(json).lostIn(leaves(mapper.get().write(read, type)));
            if (lost.isPresent()) {
                throw new IOException(
                        "'" + lost.get() + "' would change. Give it a setter and an exact type, or @JsonIgnore");
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "Jackson can't write and read this " + type.getTypeName() + ": " + e.getMessage(), e);
        }
        out.write(json);
    }

    /**
     * Returns true if the value belongs to a subclass that was lost when the value was read back. Subclasses of JDK
     * types, such as {@code Timestamp}, do not count, because Jackson's serializers handle them.
     */
    private static boolean isSubclass(Object value, Object read) {
        return !value.getClass().isInstance(read) && !read.getClass().getName().startsWith("java.");
    }

    /**
     * Reads a value, and rejects it if a property was written with another type. Jackson would silently convert it, for
     * example by reading a number as an enum's ordinal, or milliseconds as seconds.
     */
    @Override
    public @Nullable Object read(ByteBuffer in, Type type) {
        byte[] json = new byte[in.remaining()];
        in.get(json);
        try {
            Object value = mapper.get().read(json, type);
            byte[] again = mapper.get().write(value, type);
            Optional<String> retyped =
                    Arrays.equals(json, again) ? Optional.empty() : leaves(json).retypedIn(leaves(again));
            if (retyped.isPresent()) {
                throw new IOException(
                        "'" + retyped.get() + "' was written with another type: give the changed property a new name");
            }
            return value;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("Jackson can't read a " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    /** Keeps the unknown properties of the outermost bean, and those within its unchanged properties. */
    @Override
    public byte[] keepUnknown(byte[] stored, byte[] written, Type type) {
        try {
            Object old = mapper.get().tree(stored);
            Object known = mapper.get().tree(reread(stored, type));
            Object now = mapper.get().tree(written);
            if (!(old instanceof Map<?, ?> olds
                    && known instanceof Map<?, ?> knowns
                    && now instanceof Map<?, ?> nows)) {
                return mustKeep("$", old, known, now) ? stored : written;
            }
            Map<Object, @Nullable Object> all = new LinkedHashMap<>(nows);
            for (Object name : olds.keySet()) {
                boolean keeps = knowns.containsKey(name) || nows.containsKey(name)
                        ? nows.get(name) != null && mustKeep(name, olds.get(name), knowns.get(name), nows.get(name))
                        : isIgnored(name, olds, known, type);
                if (keeps) {
                    all.put(name, olds.get(name));
                }
            }
            return all.equals(nows) ? written : mapper.get().write(all, Object.class);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "Jackson can't update a " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    private byte[] reread(byte[] json, Type type) throws IOException {
        return mapper.get().write(mapper.get().read(json, type), type);
    }

    /** Returns true if a stored property contains unknown properties. Throws if it has been changed nevertheless. */
    private static boolean mustKeep(Object name, @Nullable Object old, @Nullable Object known, @Nullable Object now) {
        boolean hasUnknown = known != null
                && new JsonLeaves(old).absentFrom(new JsonLeaves(known)).isPresent();
        if (hasUnknown && !Objects.equals(known, now)) {
            throw new IllegalArgumentException("the stored property '" + name
                    + "' contains properties that this release does not know, and the change would lose them");
        }
        return hasUnknown;
    }

    /** Returns false for a property that is read but not written, such as an alias. It would undo the change. */
    private boolean isIgnored(Object name, Map<?, ?> stored, Object known, Type type) throws IOException {
        Map<?, ?> without = new LinkedHashMap<>(stored);
        without.remove(name);
        try {
            return known.equals(mapper.get().tree(reread(mapper.get().write(without, Object.class), type)));
        } catch (IOException | RuntimeException isRequired) {
            return false;
        }
    }

    private JsonLeaves leaves(byte[] json) throws IOException {
        return new JsonLeaves(mapper.get().tree(json));
    }

    private record Jackson2(com.fasterxml.jackson.databind.ObjectMapper json) implements Mapper {
        private static final class NoClass extends com.fasterxml.jackson.databind.JsonDeserializer<Class<?>> {
            @Override
            public Class<?> deserialize(
                    com.fasterxml.jackson.core.JsonParser in,
                    com.fasterxml.jackson.databind.DeserializationContext context) {
                throw new IllegalArgumentException(NO_CLASSES);
            }
        }

        private static final class NoClassKey extends com.fasterxml.jackson.databind.KeyDeserializer {
            @Override
            public Object deserializeKey(String key, com.fasterxml.jackson.databind.DeserializationContext context) {
                throw new IllegalArgumentException(NO_CLASSES);
            }
        }

        static @Nullable Mapper of(BeanFactory beans) {
            var own = beans.getBeanProvider(com.fasterxml.jackson.databind.ObjectMapper.class)
                    .getIfUnique();
            return own == null
                    ? null
                    : new Jackson2(own.copy()
                            .registerModule(new com.fasterxml.jackson.databind.module.SimpleModule("consort")
                                    .addDeserializer(Class.class, new NoClass())
                                    .addKeyDeserializer(Class.class, new NoClassKey()))
                            .deactivateDefaultTyping()
                            .setPolymorphicTypeValidator(
                                    com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator.builder()
                                            .build())
                            .disable(
                                    com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                    com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                                    com.fasterxml.jackson.databind.DeserializationFeature
                                            .ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                            .enable(com.fasterxml.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS));
        }

        @Override
        public byte[] write(@Nullable Object value, Type type) throws IOException {
            return json.writerFor(json.constructType(type)).writeValueAsBytes(value);
        }

        @Override
        public @Nullable Object tree(byte[] bytes) throws IOException {
            return json.readerFor(Object.class)
                    .with(com.fasterxml.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .readValue(bytes);
        }

        @Override
        public @Nullable Object read(byte[] bytes, Type type) throws IOException {
            return json.readValue(bytes, json.constructType(type));
        }
    }

    private record Jackson3(ObjectMapper json) implements Mapper {
        private static final class NoClass extends ValueDeserializer<Class<?>> {
            @Override
            public Class<?> deserialize(JsonParser in, DeserializationContext context) {
                throw new IllegalArgumentException(NO_CLASSES);
            }
        }

        private static final class NoClassKey extends KeyDeserializer {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                throw new IllegalArgumentException(NO_CLASSES);
            }
        }

        static @Nullable Mapper of(BeanFactory beans) {
            ObjectMapper own = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
            return own == null
                    ? null
                    : new Jackson3(own.rebuild()
                            .addModule(new SimpleModule("consort")
                                    .addDeserializer(Class.class, new NoClass())
                                    .addKeyDeserializer(Class.class, new NoClassKey()))
                            .deactivateDefaultTyping()
                            .polymorphicTypeValidator(
                                    BasicPolymorphicTypeValidator.builder().build())
                            .disable(
                                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                            .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                            .build());
        }

        @Override
        public byte[] write(@Nullable Object value, Type type) {
            return json.writerFor(json.constructType(type)).writeValueAsBytes(value);
        }

        @Override
        public @Nullable Object tree(byte[] bytes) {
            return json.readerFor(Object.class)
                    .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .readValue(bytes);
        }

        @Override
        public @Nullable Object read(byte[] bytes, Type type) {
            return json.readValue(bytes, json.constructType(type));
        }
    }
}
