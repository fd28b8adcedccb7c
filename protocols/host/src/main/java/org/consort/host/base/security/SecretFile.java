package org.consort.host.base.security;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.consort.internal.PrivateFile;

/**
 * The secrets that only the members of a group know, by name, from a file of lines {@code NAME = SECRET}. Never
 * printed.
 */
final class SecretFile {

    /** A shorter one could be guessed by anybody who has seen one handshake. */
    private static final int MIN_CHARACTERS = 32;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final Map<String, byte[]> byName = new TreeMap<>();

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException if it is not there, can be read by others, or has a malformed line; the message
     *     contains no secret
     */
    static SecretFile read(Path file) {
        SecretFile read = new SecretFile();
        int number = 0;
        for (String line : PrivateFile.read(file).lines().toList()) {
            number++;
            if (!line.isBlank() && !line.trim().startsWith("#")) {
                read.take(line, file, number);
            }
        }
        if (read.byName.isEmpty()) {
            throw refused(file, "has no line NAME = SECRET");
        }
        return read;
    }

    private void take(String line, Path file, int number) {
        int at = line.indexOf('=');
        String name = at < 0 ? "" : line.substring(0, at).trim();
        String secret = line.substring(at + 1).trim();
        if (!NAME.matcher(name).matches()) {
            throw refused(
                    file, "line " + number + " is not NAME = SECRET, with a name of 1 to 64 characters A-Za-z0-9._-");
        }
        if (secret.length() < MIN_CHARACTERS) {
            throw refused(
                    file,
                    "the secret in line " + number + " has " + secret.length() + " characters; at least "
                            + MIN_CHARACTERS
                            + " random characters are required: generate a secret with 'openssl rand -base64 32'");
        }
        if (byName.put(name, secret.getBytes(StandardCharsets.UTF_8)) != null) {
            throw refused(file, "line " + number + " names '" + name + "' a second time");
        }
    }

    private static IllegalArgumentException refused(Path file, String why) {
        return new IllegalArgumentException("the secrets file " + file + " " + why);
    }

    Optional<byte[]> get(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Set<String> names() {
        return byName.keySet();
    }

    @Override
    public String toString() {
        return "secrets " + names();
    }
}
