package org.consort.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * etcd's errors. Clients recognize them by their exact code and text.
 *
 * <p>A write that may have been executed fails with {@link #TIMEOUT} or {@link #CONNECTION_LOST}. Never use the codes
 * CANCELLED and DEADLINE_EXCEEDED, because etcd's client retries any request that fails with them.
 */
enum EtcdError {
    EMPTY_KEY(Status.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Status.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Status.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Status.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(Status.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Status.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT_OPTION(Status.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(Status.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    NO_SPACE(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(Status.RESOURCE_EXHAUSTED, "too many requests"),
    LEASE_NOT_FOUND(Status.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Status.FAILED_PRECONDITION, "lease already exists"),
    LEASE_TOO_LONG(Status.OUT_OF_RANGE, "too large lease TTL"),
    NO_ROOT_USER(Status.FAILED_PRECONDITION, "root user does not exist"),
    NO_ROOT_ROLE(Status.FAILED_PRECONDITION, "root user does not have root role"),
    USER_EXISTS(Status.FAILED_PRECONDITION, "user name already exists"),
    USER_EMPTY(Status.INVALID_ARGUMENT, "user name is empty"),
    USER_NOT_FOUND(Status.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(Status.FAILED_PRECONDITION, "role name already exists"),
    ROLE_EMPTY(Status.INVALID_ARGUMENT, "role name is empty"),
    ROLE_NOT_FOUND(Status.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GIVEN(Status.INVALID_ARGUMENT, "permission not given"),
    PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "permission is not granted to the role"),
    PERMISSION_DENIED(Status.PERMISSION_DENIED, "permission denied"),
    AUTH_FAILED(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    AUTH_NOT_ENABLED(Status.FAILED_PRECONDITION, "authentication is not enabled"),
    INVALID_TOKEN(Status.UNAUTHENTICATED, "invalid auth token"),
    INVALID_AUTH_MANAGEMENT(Status.INVALID_ARGUMENT, "invalid auth management"),
    NO_LEADER(Status.UNAVAILABLE, "no leader"),
    STOPPED(Status.UNAVAILABLE, "server stopped"),
    TIMEOUT(Status.UNAVAILABLE, "request timed out"),
    CONNECTION_LOST(Status.UNAVAILABLE, "request timed out, possibly due to connection lost");

    private static final Logger LOG = PlainTextLogger.of(EtcdError.class);

    private final Status.Code code;
    private final String text;

    EtcdError(Status kind, String text) {
        this.code = kind.getCode();
        this.text = "etcdserver: " + text;
    }

    String text() {
        return text;
    }

    Status status() {
        return code.toStatus().withDescription(text);
    }

    StatusRuntimeException exception() {
        return status().asRuntimeException();
    }

    /** Throws this error if the condition holds. */
    void throwIf(boolean condition) {
        if (condition) {
            throw exception();
        }
    }

    /** Returns a Consort-specific error, for which etcd has no equivalent. */
    static StatusRuntimeException own(Status kind, String text) {
        return kind.withDescription("consort: " + text).asRuntimeException();
    }

    /** Returns true if the exception means that the database rejected a request with the given error. */
    static boolean isRejection(Throwable thrown, DatabaseError error) {
        return unwrap(thrown) instanceof RejectedException rejected && rejected.errorCode() == error;
    }

    /** Returns true if the exception means that the group did not execute a request, for the given reason. */
    static boolean isRefusal(Throwable thrown, Outcome.Reason reason) {
        return unwrap(thrown) instanceof NotExecutedException refused && refused.reason() == reason;
    }

    /** Converts a failure to the error that the client receives. */
    static Status statusOf(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        if (cause instanceof StatusRuntimeException known) {
            return known.getStatus();
        } else if (cause instanceof RejectedException rejected && rejected.errorCode() instanceof DatabaseError error) {
            return rejection(error, rejected);
        } else if (cause instanceof NotExecutedException refused) {
            return refusal(refused.reason()).status();
        } else if (cause instanceof OutcomeUnknownException) {
            return CONNECTION_LOST.status();
        } else if (cause instanceof RejectedExecutionException) {
            return TOO_MANY_REQUESTS.status();
        } else if (cause instanceof IllegalArgumentException) {
            // The request exceeds a limit of the database, such as the maximum key length.
            return Status.INVALID_ARGUMENT.withDescription("consort: " + cause.getMessage());
        }
        BrokenClasses.check(cause);
        LOG.error("an etcd request failed unexpectedly; please report this", cause);
        return Status.INTERNAL.withDescription("consort: internal error; see the log of this node");
    }

    private static EtcdError refusal(Outcome.Reason reason) {
        return switch (reason) {
            case BUSY -> TOO_MANY_REQUESTS;
            case TOO_LARGE -> REQUEST_TOO_LARGE;
            // Do not report "no leader", which implies that nothing was executed: the refused request may be a read
            // that follows the call's write.
            default -> TIMEOUT;
        };
    }

    private static Status rejection(DatabaseError error, RejectedException rejected) {
        return switch (error) {
            // Among the transaction steps that this front end uses, only an update of a missing row can cause a
            // conflict.
            case CONFLICT -> KEY_NOT_FOUND.status();
            case COMPACTED -> COMPACTED.status();
            case FUTURE_REVISION -> FUTURE_REVISION.status();
            case QUOTA -> NO_SPACE.status();
            case NO_SUCH_LEASE -> LEASE_NOT_FOUND.status();
            case LEASE_EXISTS -> LEASE_EXISTS.status();
            case LIMIT -> Status.RESOURCE_EXHAUSTED.withDescription("consort: " + rejected.getMessage());
            default -> Status.FAILED_PRECONDITION.withDescription("consort: " + rejected.getMessage());
        };
    }

    private static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
