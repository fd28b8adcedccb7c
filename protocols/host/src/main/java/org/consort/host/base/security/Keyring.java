package org.consort.host.base.security;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.consort.internal.PrivateFile;

/**
 * The secrets that a node accepts for a group, in the order of its secrets file, whose lines have the form {@code NAME
 * = SECRET}. As in Consul's keyring, the node uses the first secret for the links that it dials.
 */
record Keyring(List<Entry> entries) {

    static final Keyring EMPTY = new Keyring(List.of());

    /**
     * The maximum number of secrets. A proof is checked against every secret, so this limits the work that an
     * unauthenticated peer can cause.
     */
    private static final int MAX_SECRETS = 16;

    /**
     * The minimum length of a secret. A shorter secret could be guessed offline by anybody who has seen one handshake.
     */
    private static final int MIN_CHARACTERS = 32;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    record Entry(String name, Secret secret) {}

    /**
     * Reads a secrets file.
     *
     * @throws IllegalArgumentException if the file does not exist, is readable by other users, or has a malformed line;
     *     the message contains no secret
     */
    static Keyring read(Path file) {
        Map<String, Entry> byName = new LinkedHashMap<>();
        int number = 0;
        for (String line : PrivateFile.read(file).lines().toList()) {
            number++;
            if (!line.isBlank() && !line.trim().startsWith("#")) {
                Entry entry = parse(line, file, number);
                if (byName.put(entry.name(), entry) != null) {
                    throw refused(file, "line " + number + " names '" + entry.name() + "' a second time");
                }
            }
        }
        if (byName.isEmpty()) {
            throw refused(file, "has no line NAME = SECRET");
        }
        if (byName.size() > MAX_SECRETS) {
            throw refused(file, "has more than " + MAX_SECRETS + " secrets: remove the secrets that no link uses");
        }
        return new Keyring(List.copyOf(byName.values()));
    }

    private static Entry parse(String line, Path file, int number) {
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
        return new Entry(name, new Secret(secret));
    }

    private static IllegalArgumentException refused(Path file, String why) {
        return new IllegalArgumentException("the secrets file " + file + " " + why);
    }

    /** Returns the first secret, which this node uses for the links that it dials. */
    Secret primary() {
        return entries.get(0).secret();
    }

    /** Returns the first secret that matches the predicate. */
    Optional<Secret> find(Predicate<Secret> matches) {
        return entries.stream().map(Entry::secret).filter(matches).findFirst();
    }

    /** Returns the name of the given secret, or empty if the keyring does not have it. */
    Optional<String> nameOf(Secret secret) {
        return entries.stream()
                .filter(entry -> entry.secret().equals(secret))
                .map(Entry::name)
                .findFirst();
    }

    List<String> names() {
        return entries.stream().map(Entry::name).toList();
    }
}
