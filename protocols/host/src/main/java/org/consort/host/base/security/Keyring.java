package org.consort.host.base.security;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.consort.internal.PrivateFile;
import org.consort.internal.SecretLine;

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

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    record Entry(String name, Secret secret) {}

    /**
     * Reads a secrets file.
     *
     * @throws IllegalArgumentException if the file does not exist, is readable by other users, or has a malformed line;
     *     the message contains no secret
     */
    static Keyring read(Path file) {
        return parse(PrivateFile.read(file), file);
    }

    /** Parses the text of a secrets file, and fails as {@link #read} does. */
    static Keyring parse(String text, Path file) {
        try {
            return of(SecretLine.named(text, "SECRET"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the secrets file " + file + " " + e.getMessage(), e);
        }
    }

    private static Keyring of(List<SecretLine> lines) {
        Map<String, Entry> byName = new LinkedHashMap<>();
        for (SecretLine line : lines) {
            if (!NAME.matcher(line.name()).matches()) {
                throw line.invalid("is not NAME = SECRET, with a name of 1 to 64 characters A-Za-z0-9._-");
            }
            if (byName.put(line.name(), new Entry(line.name(), new Secret(line.value()))) != null) {
                throw line.invalid("names '" + line.name() + "' a second time");
            }
        }
        if (byName.size() > MAX_SECRETS) {
            throw new IllegalArgumentException(
                    "has more than " + MAX_SECRETS + " secrets: remove the secrets that no link uses");
        }
        return new Keyring(List.copyOf(byName.values()));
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
