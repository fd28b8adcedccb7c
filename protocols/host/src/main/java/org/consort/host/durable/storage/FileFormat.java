package org.consort.host.durable.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.consort.host.base.wire.UnknownFormatException;

/**
 * The magic text with which a kind of file begins. Its digit is the version of the format; the rest is the same in all
 * versions.
 *
 * @param magic ASCII text that contains one digit
 */
public record FileFormat(String magic) {

    /** Returns the bytes with which a file of this format begins. */
    public byte[] bytes() {
        return magic.getBytes(US_ASCII);
    }

    /**
     * Returns true if a file that begins with the given bytes has this format, and false if it is of another kind, torn
     * or damaged.
     *
     * @throws UnknownFormatException if the file has another version of this format
     */
    public boolean matches(String file, byte[] start) throws UnknownFormatException {
        String found = new String(Arrays.copyOf(start, magic.length()), US_ASCII);
        if (!found.equals(magic) && found.matches(magic.replaceAll("\\d", "[1-9]"))) {
            throw new UnknownFormatException(file, found.strip(), magic.strip());
        }
        return found.equals(magic);
    }
}
