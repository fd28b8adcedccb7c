package org.consort.host.durable.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.consort.host.base.wire.UnknownFormatException;

/**
 * The text with which a file begins. Its digit is the version of the format; the rest is the same in all versions.
 *
 * @param magic ASCII, with one digit
 */
public record FileFormat(String magic) {

    /** The first bytes of such a file. */
    public byte[] bytes() {
        return magic.getBytes(US_ASCII);
    }

    /**
     * Whether a file that begins with these bytes has this format. False if it is of another kind, torn or damaged.
     *
     * @throws UnknownFormatException if it has another version of the format
     */
    public boolean matches(String file, byte[] start) throws UnknownFormatException {
        String found = new String(Arrays.copyOf(start, magic.length()), US_ASCII);
        if (!found.equals(magic) && found.matches(magic.replaceAll("\\d", "[1-9]"))) {
            throw new UnknownFormatException(file, found.strip(), magic.strip());
        }
        return found.equals(magic);
    }
}
