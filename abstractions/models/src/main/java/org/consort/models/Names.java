package org.consort.models;

import java.nio.charset.StandardCharsets;
import org.consort.PlainText;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Checks and encodes the names of tables, regions, barriers, agreements and services. A name is encoded as its length
 * in 1 byte, and ASCII.
 */
public final class Names {

    /** Maximum length of a name, in characters and in bytes. */
    public static final int LIMIT = 64;

    private Names() {}

    /** Whether the text has 1 to 64 characters of {@code [A-Za-z0-9._-]}. */
    public static boolean isName(String name) {
        boolean valid = !name.isEmpty() && name.length() <= LIMIT;
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = c >= 'a' && c <= 'z'
                    || c >= 'A' && c <= 'Z'
                    || c >= '0' && c <= '9'
                    || c == '.'
                    || c == '_'
                    || c == '-';
        }
        return valid;
    }

    /**
     * Returns a name that a user has passed, if it is valid.
     *
     * @param what how the error message refers to the name, for example {@code table name}
     * @throws IllegalArgumentException if it is invalid
     */
    public static String check(String what, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(what + " '" + PlainText.line(name) + "': use 1 to " + LIMIT
                    + " characters (letters, digits, '.', '_' or '-')");
        }
        return name;
    }

    /** Appends an already validated name as a length byte and ASCII characters. Returns the writer. */
    public static ByteWriter write(ByteWriter out, String name) {
        return out.putByte(name.length()).putRaw(name.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads a name. Throws {@link MalformedException} if it is invalid. */
    public static String read(ByteReader in) {
        String name = in.getRawText(length(in));
        in.check(isName(name), "an invalid name");
        return name;
    }

    /** Reads the raw bytes of a name, for use in a lookup. Only the name's length is checked. */
    public static byte[] readBytes(ByteReader in) {
        return in.getRaw(length(in));
    }

    private static int length(ByteReader in) {
        int length = in.getByte();
        if (length == 0 || length > LIMIT) {
            throw new MalformedException("a name of " + length + " bytes");
        }
        return length;
    }
}
