package org.consort.host.base.security;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consort.internal.NameSuggestions;

/**
 * The protection of a group's links, and its key.
 *
 * @param kind the degree of protection
 * @param key name of the secret that both ends know; empty if certificates alone decide, or nothing does
 */
public record SecurityLevel(Kind kind, String key) {

    /** No protection. */
    public static final SecurityLevel NONE = new SecurityLevel(Kind.NONE, "");

    /** The degrees of protection. Each includes the previous one. */
    public enum Kind {
        /** Any node that can reach the port may join the group. */
        NONE,
        /** Both ends of a link are authenticated, and frames are protected against tampering. */
        AUTHENTICATED,
        /** In addition, frames are encrypted. */
        ENCRYPTED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Separates the transport's name from the security level in the name of a network path. */
    private static final String MARK = "+";

    private static final String OF_KEY = ":";
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * Parses a level: {@code none}, {@code authenticated}, {@code encrypted:KEY}.
     *
     * @throws IllegalArgumentException if the text is not a security level
     */
    public static SecurityLevel parse(String text) {
        int at = text.indexOf(OF_KEY);
        String kind = (at < 0 ? text : text.substring(0, at)).trim();
        String key = at < 0 ? "" : text.substring(at + 1).trim();
        for (Kind each : Kind.values()) {
            if (each.toString().equals(kind)
                    && (at < 0 || each != Kind.NONE && KEY.matcher(key).matches())) {
                return new SecurityLevel(each, key);
            }
        }
        List<String> known = List.of("none", "authenticated", "encrypted");
        throw new IllegalArgumentException("security=" + text
                + " is not a security level; use none, authenticated or encrypted. If there are several secrets, add ':'"
                + " and the name of a secret to the last two; closest match: '"
                + NameSuggestions.to(kind, known).get(0) + "'");
    }

    /** The network path over a transport at a level. */
    public static String path(String transport, String security) {
        return parse(security.isEmpty() ? "none" : security).kind() == Kind.NONE
                ? transport
                : transport + MARK + security;
    }

    /** The transport of a path. */
    public static String transport(String path) {
        int at = path.indexOf(MARK);
        return at < 0 ? path : path.substring(0, at);
    }

    /** The level of a path, as text. */
    public static String security(String path) {
        int at = path.indexOf(MARK);
        return at < 0 ? "none" : path.substring(at + 1);
    }

    /** The level of a path. */
    public static SecurityLevel of(String path) {
        return parse(security(path));
    }

    /** Validates a path name from another member. Returns the error, or empty if the name is valid. */
    public static Optional<String> validationError(String path) {
        try {
            // Other code recognizes level none by the text of the stack, so that level must have only one spelling.
            boolean isDisguised = of(path).kind() == Kind.NONE && path.contains(MARK);
            return isDisguised ? Optional.of("'" + path + "' is not a valid name of a network path") : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** True if a node that looks for the group at this level may be told that it is at the other one. */
    public boolean mayReveal(SecurityLevel other) {
        return kind != Kind.NONE || other.kind == Kind.NONE;
    }

    @Override
    public String toString() {
        return key.isEmpty() ? kind.toString() : kind + OF_KEY + key;
    }
}
