package org.consort.spring.boot;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

/**
 * Encodes ordinary beans with a copy of the application's Jackson mapper. The copy ignores unknown properties, so that a bean can change between two
 * deployments. It never takes a class name from the bytes.
 */
final class JsonEncoding implements ValueEncoding {

    private final Supplier<Mapper> mapper;

    /** The mapper is looked up when it is first needed. */
    JsonEncoding(BeanFactory beans) {
        mapper = SingletonSupplier.of(() -> find(beans));
    }

    /** What Jackson 2 and 3 have in common. */
    private interface Mapper {
        byte[] write(@Nullable Object value, Type type) throws IOException;

        @Nullable
        Object read(byte[] json, Type type) throws IOException;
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

    /** Jackson can write values that it can't read, such as those of an interface. They must not be stored. */
    @Override
    public void write(@Nullable Object value, Type type, OutputStream out) throws IOException {
        byte[] json;
        try {
            json = mapper.get().write(value, type);
            var unused = mapper.get().read(json, type);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "Jackson can't write and read this " + type.getTypeName() + ": " + e.getMessage(), e);
        }
        out.write(json);
    }

    @Override
    public @Nullable Object read(ByteBuffer in, Type type) {
        byte[] json = new byte[in.remaining()];
        in.get(json);
        try {
            return mapper.get().read(json, type);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("Jackson can't read a " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    private record Jackson2(com.fasterxml.jackson.databind.ObjectMapper json) implements Mapper {
        static @Nullable Mapper of(BeanFactory beans) {
            var own = beans.getBeanProvider(com.fasterxml.jackson.databind.ObjectMapper.class)
                    .getIfUnique();
            return own == null
                    ? null
                    : new Jackson2(own.copy()
                            .deactivateDefaultTyping()
                            .setPolymorphicTypeValidator(
                                    com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator.builder()
                                            .build())
                            .disable(
                                    com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                    com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                                    com.fasterxml.jackson.databind.DeserializationFeature.ACCEPT_FLOAT_AS_INT));
        }

        @Override
        public byte[] write(@Nullable Object value, Type type) throws IOException {
            return json.writerFor(json.constructType(type)).writeValueAsBytes(value);
        }

        @Override
        public @Nullable Object read(byte[] bytes, Type type) throws IOException {
            return json.readValue(bytes, json.constructType(type));
        }
    }

    private record Jackson3(ObjectMapper json) implements Mapper {
        static @Nullable Mapper of(BeanFactory beans) {
            ObjectMapper own = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
            return own == null
                    ? null
                    : new Jackson3(own.rebuild()
                            .deactivateDefaultTyping()
                            .polymorphicTypeValidator(
                                    BasicPolymorphicTypeValidator.builder().build())
                            .disable(
                                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                                    DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                            .build());
        }

        @Override
        public byte[] write(@Nullable Object value, Type type) {
            return json.writerFor(json.constructType(type)).writeValueAsBytes(value);
        }

        @Override
        public @Nullable Object read(byte[] bytes, Type type) {
            return json.readValue(bytes, json.constructType(type));
        }
    }
}
