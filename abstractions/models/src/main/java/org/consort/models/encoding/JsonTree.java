package org.consort.models.encoding;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.internal.Utf8;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.service.JsonCall;

/**
 * Encodes the JSON values of a {@link JsonCall} as bytes. The field names of an object are sorted, so equal values have
 * equal bytes.
 */
public final class JsonTree {

    private static final int NULL = 0;
    private static final int BOOLEAN = 1;
    private static final int NUMBER = 2;
    private static final int STRING = 3;
    private static final int ARRAY = 4;
    private static final int OBJECT = 5;
    private static final int NUMBER_BYTES = 1 << 12;

    private JsonTree() {}

    /**
     * Appends a value, and returns the writer.
     *
     * @throws IllegalArgumentException if it is not a JSON value
     */
    public static ByteWriter write(ByteWriter out, Object value) {
        if (value.equals(JsonCall.NULL)) {
            return out.putByte(NULL);
        } else if (value instanceof Boolean flag) {
            return out.putByte(BOOLEAN).putFlag(flag);
        } else if (value instanceof BigDecimal number) {
            return out.putByte(NUMBER).putText(number.toString());
        } else if (value instanceof String text) {
            return out.putByte(STRING).putBytes(Utf8.encode(text));
        } else if (value instanceof List<?> list) {
            return out.putByte(ARRAY).putList(list, JsonTree::write);
        } else if (value instanceof Map<?, ?> map) {
            return out.putByte(OBJECT)
                    .putList(
                            new TreeMap<Object, Object>(map).entrySet(),
                            (to, entry) -> write(to.putBytes(Utf8.encode((String) entry.getKey())), entry.getValue()));
        }
        throw new IllegalArgumentException("a " + value.getClass().getName() + " is not a JSON value");
    }

    /** Reads a value. Throws {@link MalformedException} or {@link IllegalArgumentException} if it is invalid. */
    public static Object read(ByteReader in) {
        return read(in, 0);
    }

    private static Object read(ByteReader in, int depth) {
        in.check(depth <= 2 * ValueWriter.DEPTH, "a value that is too deep");
        return switch (in.getByte()) {
            case NULL -> JsonCall.NULL;
            case BOOLEAN -> in.getFlag();
            case NUMBER -> new BigDecimal(in.getText(NUMBER_BYTES));
            case STRING -> in.getText(Integer.MAX_VALUE);
            case ARRAY -> in.getList(Integer.MAX_VALUE, each -> read(each, depth + 1));
            case OBJECT -> {
                Map<String, Object> object = new TreeMap<>();
                for (int left = in.count(Integer.MAX_VALUE, 1); left > 0; left--) {
                    object.put(in.getText(Integer.MAX_VALUE), read(in, depth + 1));
                }
                yield object;
            }
            default -> throw new MalformedException("an unknown kind of value");
        };
    }
}
