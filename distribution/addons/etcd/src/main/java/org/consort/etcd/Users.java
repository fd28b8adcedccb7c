package org.consort.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.consort.database.Comparison;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.etcd.proto.Permission;
import org.consort.etcd.proto.StoredAuth;
import org.consort.internal.ClientConnection;
import org.consort.internal.TokenFile;

/** The users and roles at one revision. Thread-safe. */
final class Users {

    static final String ROOT = "root";
    static final Duration TOKEN_LIFETIME = Duration.ofHours(1);

    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
    private static final Pattern TOKEN = Pattern.compile("([\\w-]+)\\.(\\d{1,18})\\.[\\w-]+");
    private static final String MAC = "HmacSHA256";

    private final StoredAuth stored;
    private final long revision;
    private final List<Comparison> unchanged;
    private final Optional<TokenFile> tokenFile;
    private final Map<String, Access> accessByUser = new ConcurrentHashMap<>();

    /**
     * A fast hash of each user's password, cached after the password has been verified. Any change to the users or
     * roles discards this cache.
     */
    private final Map<String, byte[]> verified = new ConcurrentHashMap<>();

    /**
     * Parses the users and roles from their row.
     *
     * @param row the row in the table {@code etcd.auth}; empty if no user or role has been added yet
     */
    Users(Key key, Optional<Row> row, Optional<TokenFile> tokenFile) {
        this.revision = row.map(Row::revision).orElse(0L);
        this.unchanged = List.of(Comparison.of(Store.AUTH, key).revision(Comparison.Operator.EQUAL, revision));
        this.tokenFile = tokenFile;
        try {
            this.stored = StoredAuth.parseFrom(row.map(Row::value).orElse(ByteBuffer.allocate(0)));
        } catch (InvalidProtocolBufferException e) {
            throw EtcdError.own(
                    Status.DATA_LOSS,
                    "the users in table '" + Store.AUTH + "' can't be read, so all requests are refused: "
                            + "another program has overwritten their row");
        }
    }

    StoredAuth stored() {
        return stored;
    }

    long revision() {
        return revision;
    }

    /**
     * Returns the conditions for a transaction branch that executes only if the users have not changed since this
     * revision.
     */
    List<Comparison> unchanged() {
        return unchanged;
    }

    /** Returns true if clients must authenticate. */
    boolean isEnforced() {
        return stored.getEnabled() || tokenFile.isPresent();
    }

    /** Returns the client that this token belongs to in Consort's token file, if any. */
    Optional<TokenFile.Client> clientOf(String token) {
        return tokenFile.flatMap(file -> file.client(token));
    }

    /** Returns true if the client has sent a token that is unknown or has expired. */
    boolean isInvalid(Credentials credentials) {
        return !credentials.token().isEmpty()
                && userOf(credentials).isEmpty()
                && clientOf(credentials.token()).isEmpty();
    }

    /**
     * Returns the permissions of a client. Throws an etcd error if the client is not authenticated, unless it is
     * trusted and nobody has to log in.
     */
    Access access(Credentials credentials) {
        if (!isEnforced()) {
            if (!credentials.isTrusted()) {
                throw EtcdError.own(
                        Status.PERMISSION_DENIED,
                        (ClientConnection.isOwnerVisible()
                                        ? "without a login, only the node's own user may use the keys"
                                        : "this system does not show which user a client runs as")
                                + ". Set 'credentials' in the configuration " + EtcdSettings.PID
                                + " and log in with a token, or set 'anonymous = true' to admit everyone");
            }
            return Access.ROOT;
        }
        if (credentials.token().isEmpty()) {
            EtcdError.USER_EMPTY.throwIf(credentials.commonName().isEmpty() || !stored.getEnabled());
            return accessOf(credentials.commonName());
        }
        return userOf(credentials)
                .map(this::accessOf)
                .or(() -> clientOf(credentials.token()).map(client -> Access.of(client.role())))
                .orElseThrow(EtcdError.INVALID_TOKEN::exception);
    }

    /**
     * Returns true if the password is correct. A repeated login is fast, because etcdctl logs in for every command, but
     * a wrong password always takes the full hashing time. Must be called on the password thread, which limits the rate
     * of guesses.
     */
    boolean verifyPassword(String name, String password) {
        StoredAuth.User user = stored.getUsersOrDefault(name, Passwords.userWithoutPassword());
        byte[] digest = Passwords.quickDigest(password, user);
        boolean matches = MessageDigest.isEqual(digest, verified.get(name)) || Passwords.matches(password, user);
        // Do not cache while authentication is disabled. Every login is then rejected, and a fast rejection would
        // reveal that the password is correct.
        if (matches && stored.getEnabled()) {
            verified.put(name, digest);
        }
        return matches;
    }

    /**
     * Creates a token that every member accepts. The token is valid until it expires or the user's password changes.
     */
    String token(String user, Instant expiry) {
        String claims = BASE64.encodeToString(user.getBytes(StandardCharsets.UTF_8)) + "." + expiry.getEpochSecond();
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(stored.getTokenSecret().toByteArray(), MAC));
            mac.update(stored.getUsersOrThrow(user).getSalt().toByteArray());
            return claims + "." + BASE64.encodeToString(mac.doFinal(claims.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + MAC, e);
        }
    }

    private Optional<String> userOf(Credentials credentials) {
        Matcher parts = TOKEN.matcher(credentials.token());
        if (!stored.getEnabled() || !parts.matches() || parts.group(1).length() % 4 == 1) {
            return Optional.empty();
        }
        String user = new String(Base64.getUrlDecoder().decode(parts.group(1)), StandardCharsets.UTF_8);
        Instant expiry = Instant.ofEpochSecond(Math.min(Long.parseLong(parts.group(2)), Instant.MAX.getEpochSecond()));
        boolean isValid = stored.containsUsers(user)
                && credentials.shownAt().isBefore(expiry)
                && MessageDigest.isEqual(
                        token(user, expiry).getBytes(StandardCharsets.US_ASCII),
                        credentials.token().getBytes(StandardCharsets.US_ASCII));
        return isValid ? Optional.of(user) : Optional.empty();
    }

    private Access accessOf(String user) {
        EtcdError.PERMISSION_DENIED.throwIf(!stored.containsUsers(user));
        return accessByUser.computeIfAbsent(user, name -> {
            List<String> roles = stored.getUsersOrThrow(name).getRolesList();
            return new Access(
                    name,
                    roles.contains(ROOT),
                    ranges(roles, Permission.Type.READ),
                    ranges(roles, Permission.Type.WRITE));
        });
    }

    private List<KeyRange> ranges(List<String> roles, Permission.Type type) {
        return roles.stream()
                .filter(stored::containsRoles)
                .flatMap(role -> stored.getRolesOrThrow(role).getPermissionsList().stream())
                .filter(permission ->
                        permission.getPermType() == type || permission.getPermType() == Permission.Type.READWRITE)
                .map(Users::rangeOf)
                .sorted(Comparator.comparing(KeyRange::from))
                .toList();
    }

    static KeyRange rangeOf(Permission permission) {
        return Rows.range(Key.of(permission.getKey().toByteArray()), permission.getRangeEnd());
    }
}
