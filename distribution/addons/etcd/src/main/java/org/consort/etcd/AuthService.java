package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.consort.database.DatabaseError;
import org.consort.etcd.proto.AuthStatusResponse;
import org.consort.etcd.proto.AuthenticateResponse;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.GrantPermissionRequest;
import org.consort.etcd.proto.NameRequest;
import org.consort.etcd.proto.PasswordRequest;
import org.consort.etcd.proto.Permission;
import org.consort.etcd.proto.PermissionsResponse;
import org.consort.etcd.proto.RevokePermissionRequest;
import org.consort.etcd.proto.RoleRequest;
import org.consort.etcd.proto.RolesResponse;
import org.consort.etcd.proto.StoredAuth;
import org.consort.etcd.proto.StoredAuthOrBuilder;
import org.consort.etcd.proto.UserAddRequest;
import org.consort.etcd.proto.UserGrantRoleRequest;
import org.consort.etcd.proto.UserRevokeRoleRequest;
import org.consort.etcd.proto.UsersResponse;

/**
 * Implements etcd's {@code Auth} service. All users and roles are stored in one row, so each change is one conditional
 * write.
 */
record AuthService(Store store, ThreadPoolExecutor hasher) {

    private static final Comparator<Permission> BY_KEY =
            Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());

    CompletableFuture<EmptyResponse> enable(Credentials client) {
        return change(client, auth -> {
            EtcdError.NO_ROOT_USER.throwIf(!auth.containsUsers(Users.ROOT));
            EtcdError.NO_ROOT_ROLE.throwIf(
                    !auth.getUsersOrThrow(Users.ROOT).getRolesList().contains(Users.ROOT));
            if (!auth.getEnabled()) {
                auth.setEnabled(true).setTokenSecret(Passwords.randomBytes());
            }
        });
    }

    CompletableFuture<EmptyResponse> disable(Credentials client) {
        return change(client, auth -> auth.setEnabled(false).clearTokenSecret());
    }

    CompletableFuture<AuthStatusResponse> status() {
        return store.currentUsers()
                .thenApply(users -> AuthStatusResponse.newBuilder()
                        .setHeader(store.header())
                        .setEnabled(users.isEnforced())
                        .setAuthRevision(users.revision())
                        .build());
    }

    /**
     * Logs a client in and returns its token. A token from Consort's token file is accepted as the password for any
     * user name, and is returned unchanged as the client's token.
     */
    CompletableFuture<AuthenticateResponse> authenticate(PasswordRequest request) {
        CompletableFuture<AuthenticateResponse> response = new CompletableFuture<>();
        store.currentUsers()
                .thenAccept(users -> authenticate(users, request, response))
                .exceptionally(failure -> {
                    response.completeExceptionally(failure);
                    return null;
                });
        return response;
    }

    /**
     * Verifies the password on the hashing thread and completes the response. If the login is cancelled, its task is
     * removed from the queue.
     */
    private void authenticate(Users users, PasswordRequest request, CompletableFuture<AuthenticateResponse> response) {
        EtcdError.AUTH_NOT_ENABLED.throwIf(!users.isEnforced());
        if (users.clientOf(request.getPassword()).isPresent()) {
            response.complete(responseWith(request.getPassword()));
        } else {
            Runnable task = () -> response.completeAsync(() -> responseWith(logIn(users, request)), Runnable::run);
            hasher.execute(task);
            response.whenComplete((done, failure) -> hasher.remove(task));
        }
    }

    private AuthenticateResponse responseWith(String token) {
        return AuthenticateResponse.newBuilder()
                .setHeader(store.header())
                .setToken(token)
                .build();
    }

    private static String logIn(Users users, PasswordRequest request) {
        EtcdError.AUTH_FAILED.throwIf(!users.verifyPassword(request.getName(), request.getPassword())
                || !users.stored().getEnabled());
        return users.token(request.getName(), Instant.now().plus(Users.TOKEN_LIFETIME));
    }

    // Users

    CompletableFuture<EmptyResponse> addUser(Credentials client, UserAddRequest request) {
        EtcdError.USER_EMPTY.throwIf(request.getName().isEmpty());
        refuseHash(request.getHashedPassword());
        CompletableFuture<StoredAuth.User> hashed = request.getOptions().getNoPassword()
                ? completedFuture(Passwords.userWithoutPassword())
                : hash(client, request.getPassword());
        return hashed.thenCompose(user -> change(client, auth -> {
            EtcdError.USER_EXISTS.throwIf(auth.containsUsers(request.getName()));
            auth.putUsers(request.getName(), user);
        }));
    }

    CompletableFuture<EmptyResponse> changePassword(Credentials client, PasswordRequest request) {
        refuseHash(request.getHashedPassword());
        return hash(client, request.getPassword())
                .thenCompose(hashed -> change(client, auth -> {
                    StoredAuth.User user = userIn(auth, request.getName());
                    if (user.getHash().isEmpty()) {
                        throw EtcdError.own(
                                Status.FAILED_PRECONDITION,
                                "this user was added without a password: delete it, and add it again with one");
                    }
                    auth.putUsers(
                            request.getName(),
                            hashed.toBuilder().addAllRoles(user.getRolesList()).build());
                }));
    }

    private static void refuseHash(String hashedPassword) {
        if (!hashedPassword.isEmpty()) {
            throw EtcdError.own(Status.UNIMPLEMENTED, "hashed passwords are not supported: send the password");
        }
    }

    CompletableFuture<EmptyResponse> deleteUser(Credentials client, NameRequest request) {
        return change(client, auth -> {
            protectRoot(auth, request.getName());
            userIn(auth, request.getName());
            auth.removeUsers(request.getName());
        });
    }

    CompletableFuture<RolesResponse> user(Credentials client, NameRequest request) {
        return store.currentUsers().thenApply(users -> {
            Access access = users.access(client);
            EtcdError.PERMISSION_DENIED.throwIf(
                    !access.isRoot() && !access.user().equals(request.getName()));
            return RolesResponse.newBuilder()
                    .setHeader(store.header())
                    .addAllRoles(userIn(users.stored(), request.getName()).getRolesList())
                    .build();
        });
    }

    CompletableFuture<UsersResponse> users(Credentials client) {
        return asRoot(client)
                .thenApply(auth -> UsersResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllUsers(new TreeSet<>(auth.getUsersMap().keySet()))
                        .build());
    }

    CompletableFuture<EmptyResponse> grantRole(Credentials client, UserGrantRoleRequest request) {
        return change(
                client,
                auth -> changeRoles(auth, request.getUser(), roles -> {
                    EtcdError.ROLE_NOT_FOUND.throwIf(
                            !request.getRole().equals(Users.ROOT) && !auth.containsRoles(request.getRole()));
                    roles.add(request.getRole());
                }));
    }

    CompletableFuture<EmptyResponse> revokeRole(Credentials client, UserRevokeRoleRequest request) {
        return change(client, auth -> {
            if (request.getName().equals(Users.ROOT)) {
                protectRoot(auth, request.getRole());
            }
            changeRoles(
                    auth,
                    request.getName(),
                    roles -> EtcdError.ROLE_NOT_GRANTED.throwIf(!roles.remove(request.getRole())));
        });
    }

    // Roles

    CompletableFuture<EmptyResponse> addRole(Credentials client, NameRequest request) {
        EtcdError.ROLE_EMPTY.throwIf(request.getName().isEmpty());
        return change(client, auth -> {
            EtcdError.ROLE_EXISTS.throwIf(auth.containsRoles(request.getName()));
            auth.putRoles(request.getName(), StoredAuth.Role.getDefaultInstance());
        });
    }

    CompletableFuture<EmptyResponse> deleteRole(Credentials client, RoleRequest request) {
        return change(client, auth -> {
            protectRoot(auth, request.getRole());
            roleIn(auth, request.getRole());
            auth.removeRoles(request.getRole());
            List.copyOf(auth.getUsersMap().keySet())
                    .forEach(user -> changeRoles(auth, user, roles -> roles.remove(request.getRole())));
        });
    }

    CompletableFuture<PermissionsResponse> role(Credentials client, RoleRequest request) {
        return store.currentUsers().thenApply(users -> {
            Access access = users.access(client);
            List<String> own = users.stored()
                    .getUsersOrDefault(access.user(), StoredAuth.User.getDefaultInstance())
                    .getRolesList();
            EtcdError.PERMISSION_DENIED.throwIf(!access.isRoot() && !own.contains(request.getRole()));
            return PermissionsResponse.newBuilder()
                    .setHeader(store.header())
                    .addAllPerm(roleIn(users.stored(), request.getRole()).getPermissionsList())
                    .build();
        });
    }

    CompletableFuture<RolesResponse> roles(Credentials client) {
        return asRoot(client)
                .thenApply(auth -> RolesResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllRoles(new TreeSet<>(auth.getRolesMap().keySet()))
                        .build());
    }

    CompletableFuture<EmptyResponse> grantPermission(Credentials client, GrantPermissionRequest request) {
        Permission granted = request.getPerm();
        EtcdError.PERMISSION_NOT_GIVEN.throwIf(!request.hasPerm());
        EtcdError.INVALID_AUTH_MANAGEMENT.throwIf(
                Users.rangeOf(granted).equals(Rows.NONE) || granted.getPermType() == Permission.Type.UNRECOGNIZED);
        return change(
                client,
                auth -> changePermissions(auth, request.getName(), permissions -> {
                    remove(permissions, granted.getKey(), granted.getRangeEnd());
                    permissions.add(granted);
                }));
    }

    CompletableFuture<EmptyResponse> revokePermission(Credentials client, RevokePermissionRequest request) {
        return change(
                client,
                auth -> changePermissions(
                        auth,
                        request.getRole(),
                        permissions -> EtcdError.PERMISSION_NOT_GRANTED.throwIf(
                                !remove(permissions, request.getKey(), request.getRangeEnd()))));
    }

    private static boolean remove(List<Permission> permissions, ByteString key, ByteString end) {
        return permissions.removeIf(permission ->
                permission.getKey().equals(key) && permission.getRangeEnd().equals(end));
    }

    private static void changePermissions(StoredAuth.Builder auth, String role, Consumer<List<Permission>> change) {
        List<Permission> permissions = new ArrayList<>(roleIn(auth, role).getPermissionsList());
        change.accept(permissions);
        permissions.sort(BY_KEY);
        auth.putRoles(
                role,
                StoredAuth.Role.newBuilder().addAllPermissions(permissions).build());
    }

    private static void changeRoles(StoredAuth.Builder auth, String name, Consumer<Set<String>> change) {
        StoredAuth.User user = userIn(auth, name);
        Set<String> roles = new TreeSet<>(user.getRolesList());
        change.accept(roles);
        auth.putUsers(name, user.toBuilder().clearRoles().addAllRoles(roles).build());
    }

    private static StoredAuth.User userIn(StoredAuthOrBuilder auth, String name) {
        EtcdError.USER_NOT_FOUND.throwIf(!auth.containsUsers(name));
        return auth.getUsersOrThrow(name);
    }

    private static StoredAuth.Role roleIn(StoredAuthOrBuilder auth, String name) {
        EtcdError.ROLE_NOT_FOUND.throwIf(!auth.containsRoles(name));
        return auth.getRolesOrThrow(name);
    }

    /**
     * Rejects the removal of the root user or the root role while authentication is enabled, because nobody could
     * manage the users without them.
     */
    private static void protectRoot(StoredAuth.Builder auth, String name) {
        EtcdError.INVALID_AUTH_MANAGEMENT.throwIf(auth.getEnabled() && name.equals(Users.ROOT));
    }

    private CompletableFuture<StoredAuth.User> hash(Credentials client, String password) {
        return asRoot(client).thenApplyAsync(auth -> Passwords.userWith(password), hasher);
    }

    private CompletableFuture<StoredAuth> asRoot(Credentials client) {
        return store.currentUsers().thenApply(users -> {
            users.access(client).checkRoot();
            return users.stored();
        });
    }

    /** Applies a change to the current users and roles, and retries if a concurrent change was written first. */
    private CompletableFuture<EmptyResponse> change(Credentials client, Consumer<StoredAuth.Builder> change) {
        return store.currentUsers().thenCompose(users -> {
            users.access(client).checkRoot();
            StoredAuth.Builder auth = users.stored().toBuilder();
            change.accept(auth);
            return store.database()
                    .putIfRevision(
                            Store.AUTH,
                            store.authKey(),
                            users.revision(),
                            auth.build().toByteArray())
                    .thenApply(revision -> store.emptyResponse())
                    .exceptionallyCompose(failure -> EtcdError.isRejection(failure, DatabaseError.CONFLICT)
                            ? change(client, change)
                            : failedFuture(failure));
        });
    }
}
