package org.consort.http;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.consort.spi.PrivateFile;

/**
 * The tokens of clients, from a file of lines {@code NAME = TOKEN}, or {@code NAME:ROLE = TOKEN} for less than all rights. Only their digests are kept in
 * memory. Thread-safe.
 */
final class TokenFile {

    private static final int LEAST_CHARACTERS = 32;

    private final List<Token> tokens = new ArrayList<>();

    private record Token(Client client, byte[] digest) {}

    /** Who shows a token, and what it may do. */
    record Client(String name, Role role) {}

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException if it does not exist, other users can read it, or a line is invalid; the message contains no token
     */
    static TokenFile read(Path file) {
        List<String> lines;
        try {
            lines = PrivateFile.read(file).lines().toList();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("org.consort.http: 'credentials': " + e.getMessage(), e);
        }
        TokenFile read = new TokenFile();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank() && !lines.get(i).trim().startsWith("#")) {
                read.take(lines.get(i), file, i + 1);
            }
        }
        if (read.tokens.isEmpty()) {
            throw refused(file, "has no line NAME = TOKEN");
        }
        return read;
    }

    private void take(String line, Path file, int number) {
        int at = line.indexOf('=');
        String token = line.substring(at + 1).trim();
        if (at < 1 || token.length() < LEAST_CHARACTERS) {
            throw refused(
                    file,
                    "has a line " + number + " that is not NAME = TOKEN with a token of " + LEAST_CHARACTERS
                            + " characters at least: 'openssl rand -hex 32' makes one");
        }
        tokens.add(new Token(client(line.substring(0, at).trim(), file, number), digest(token)));
    }

    private static Client client(String name, Path file, int number) {
        int colon = name.lastIndexOf(':');
        if (colon < 0) {
            return new Client(name, Role.OPERATE);
        }
        String role = name.substring(colon + 1).trim();
        return Role.of(role)
                .map(one -> new Client(name.substring(0, colon).trim(), one))
                .orElseThrow(() -> refused(
                        file, "has in line " + number + " the role '" + role + "': use one of " + Role.labels()));
    }

    /**
     * The client of the token in an {@code Authorization} header, as bearer token or as the password of any user. Empty if
     * the header has no token of the file.
     */
    Optional<Client> client(String authorization) {
        int space = authorization.indexOf(' ');
        String shown = authorization.substring(space + 1).trim();
        return switch (authorization.substring(0, Math.max(0, space)).toLowerCase(Locale.ROOT)) {
            case "bearer" -> of(shown);
            case "basic" -> of(password(shown));
            default -> Optional.empty();
        };
    }

    private static String password(String encoded) {
        try {
            String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            return pair.substring(pair.indexOf(':') + 1);
        } catch (IllegalArgumentException e) {
            // Not valid base64, so there is no password.
            return "";
        }
    }

    /** Compares digests, so that the time it takes reveals nothing about a token. */
    private Optional<Client> of(String shown) {
        byte[] digest = digest(shown);
        return tokens.stream()
                .filter(token -> MessageDigest.isEqual(token.digest(), digest))
                .map(Token::client)
                .findFirst();
    }

    private static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static IllegalArgumentException refused(Path file, String why) {
        return new IllegalArgumentException("org.consort.http: the file of credentials " + file + " " + why);
    }
}
