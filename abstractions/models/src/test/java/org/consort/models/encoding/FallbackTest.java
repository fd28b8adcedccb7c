package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that the values that a fallback encoding has stored keep their bytes. */
public class FallbackTest {

    /** The bytes of {@link Stored} from before this encoding had shapes for its components. */
    private static final String STORED =
            "ffc13b40bb01070000000100000061908ca19106000000010100000078010000006228f78c42060000000101"
                    + "0000007801000000638efe7fc4060000000101000000780100000064c67bbb72060000000101000000780100"
                    + "000065179c8fdb060000000101000000780100000066e78f95ce0600000001010000007801000000674ae6c5"
                    + "940b0000000101000000010100000078";

    public static class Person {
        private int age;

        public int getAge() {
            return age;
        }

        public void setAge(int age) {
            this.age = age;
        }
    }

    @SuppressWarnings("NonApiType") // The declared types are under test.
    record Stored(
            Person a,
            Date b,
            URI c,
            ArrayList<String> d,
            HashSet<String> e,
            HashMap<String, String> f,
            Collection<Date> g) {}

    private static final class Constant implements ValueEncoding {
        @Override
        public String name() {
            return "constant";
        }

        @Override
        public void check(Type type) {}

        @Override
        public void write(@Nullable Object value, Type type, OutputStream out) throws IOException {
            out.write('x');
        }

        @Override
        public @Nullable Object read(ByteBuffer in, Type type) {
            return null;
        }
    }

    @Test
    void beans_dates_and_concrete_collections_are_left_to_the_fallback() throws IOException {
        Date date = Date.from(Instant.EPOCH);
        Stored value = new Stored(
                new Person(),
                date,
                URI.create("a:b"),
                new ArrayList<>(),
                new HashSet<>(),
                new HashMap<>(),
                List.of(date));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        PlainEncoding.evolving(Optional.of(new Constant())).write(value, Stored.class, out);

        assertEquals(STORED, HexFormat.of().formatHex(out.toByteArray()));
    }
}
