package org.consort.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.spi.access.Role;

/**
 * Authenticates clients against the access tokens in a file. Each line has the form {@code NAME = TOKEN}, which grants
 * all rights, or {@code NAME:ROLE = TOKEN}, which grants only the rights of that role. Only the digests of the tokens
 * are kept in memory. Thread-safe.
 */
public final class TokenFile {

    private final Path file;
    private final String owner;
    private final Consumer<String> errors;
    private volatile Content content;

    /**
     * The cached content of the file.
     *
     * @param version a summary of the file's attributes that changes whenever the file changes; empty if the file could
     *     not be read
     */
    private record Content(String version, List<Token> tokens) {}

    private record Token(Client client, byte[] digest) {}

    /** The name and the role of a client that holds an access token. */
    public record Client(String name, Role role) {}

    private TokenFile(Path file, String owner, Consumer<String> errors) {
        this.file = file;
        this.owner = owner;
        this.errors = errors;
        this.content = new Content(version(file), parse());
    }

    /**
     * Reads a token file. The returned object reloads the file whenever the file has changed.
     *
     * @param owner the configuration that names the file, for error messages
     * @param errors receives a message when a change makes the file invalid
     * @throws IllegalArgumentException if the file does not exist, other users can read it, or a line is invalid; the
     *     message contains no token
     */
    public static TokenFile read(Path file, String owner, Consumer<String> errors) {
        return new TokenFile(file, owner, errors);
    }

    /**
     * Returns the current tokens, after reloading the file if it has changed. If the file is invalid, no token is
     * accepted, because the edit may have been meant to revoke a token.
     */
    private List<Token> tokens() {
        Content last = content;
        String version = version(file);
        if (!version.isEmpty() && version.equals(last.version())) {
            return last.tokens();
        }
        Content next;
        try {
            next = new Content(version, parse());
        } catch (IllegalArgumentException e) {
            if (!last.tokens().isEmpty()) {
                errors.accept(e.getMessage() + ". No token is accepted until this is fixed");
            }
            next = new Content("", List.of());
        }
        content = next;
        return next.tokens();
    }

    private static String version(Path file) {
        try {
            boolean isUnix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
            return Files.readAttributes(
                            file, isUnix ? "unix:fileKey,size,lastModifiedTime,mode" : "size,lastModifiedTime")
                    .toString();
        } catch (IOException e) {
            // Safe to ignore: the following attempt to read the file reports the error.
            return "";
        }
    }

    private List<Token> parse() {
        String text;
        try {
            text = PrivateFile.read(file);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(owner + ": 'credentials': " + e.getMessage(), e);
        }
        try {
            return tokens(SecretLine.named(text, "TOKEN"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(owner + ": the credentials file " + file + " " + e.getMessage(), e);
        }
    }

    private static List<Token> tokens(List<SecretLine> lines) {
        List<Token> tokens = new ArrayList<>();
        Map<String, SecretLine> byToken = new HashMap<>();
        for (SecretLine line : lines) {
            Client client = clientOf(line);
            SecretLine first = byToken.computeIfAbsent(line.value(), token -> line);
            if (clientOf(first).role() != client.role()) {
                throw line.invalid("gives the token of line " + first.number() + " another role: remove one of them");
            }
            tokens.add(new Token(client, digest(line.value())));
        }
        return tokens;
    }

    private static Client clientOf(SecretLine line) {
        String name = line.name();
        int colon = name.lastIndexOf(':');
        if (colon < 0) {
            return new Client(name, Role.OPERATE);
        }
        String role = name.substring(colon + 1).trim();
        return Role.of(role.toLowerCase(Locale.ROOT))
                .map(one -> new Client(name.substring(0, colon).trim(), one))
                .orElseThrow(() -> line.invalid("has the unknown role '" + role + "': use one of " + Role.labels()));
    }

    /**
     * Returns the first of the tokens with the most rights in the text of a client's file. Such a file may also have
     * lines with only a token.
     *
     * @throws IllegalArgumentException as {@link SecretLine#named} does
     */
    public static String strongest(String text) {
        return Collections.max(
                        SecretLine.all(text, "TOKEN"),
                        Comparator.comparing(line -> clientOf(line).role()))
                .value();
    }

    /**
     * Returns the client whose token is in an {@code Authorization} header, either as a bearer token or as the Basic
     * password with any user name. Returns empty if the header contains none of the file's tokens.
     */
    public Optional<Client> clientOfHeader(String authorization) {
        int space = authorization.indexOf(' ');
        String shown = authorization.substring(space + 1).trim();
        return switch (authorization.substring(0, Math.max(0, space)).toLowerCase(Locale.ROOT)) {
            case "bearer" -> client(shown);
            case "basic" -> client(password(shown));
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

    /**
     * Returns the client that has this token, or empty if there is none. The running time reveals nothing about the
     * valid tokens, which prevents timing attacks.
     */
    public Optional<Client> client(String shown) {
        byte[] digest = digest(shown);
        return tokens().stream()
                .filter(token -> MessageDigest.isEqual(token.digest(), digest))
                .map(Token::client)
                .findFirst();
    }

    private static byte[] digest(String token) {
        return Digests.sha256().digest(token.getBytes(StandardCharsets.UTF_8));
    }
}
