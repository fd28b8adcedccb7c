package org.consort.commands;

import org.consort.Outcome;
import org.consort.spi.access.Role;

/** The responses to requests that were not carried out, or whose outcome is unknown, in consistent words. */
public final class Refusals {

    private Refusals() {}

    /** The request was certainly not carried out. */
    public static Problem rejected(Outcome.Reason reason, String detail) {
        Problem problem = new Problem(status(reason), "rejected", "not executed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
        return status(reason) == Problem.UNAVAILABLE ? problem.later() : problem;
    }

    /** A model has refused the request: nothing has changed. */
    public static Problem refused(String reason, String detail) {
        int status = reason.startsWith("NO_SUCH") ? Problem.NOT_FOUND : Problem.CONFLICT;
        return new Problem(status, "refused", "nothing was changed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
    }

    /** The request may have been carried out, or may still be. */
    public static Problem unknown(String detail) {
        return new Problem(Problem.UNKNOWN, "unknown", "the request may have been executed, or may still be: " + detail)
                .with("outcome", "unknown");
    }

    /** The server accepts no more requests. */
    public static Problem stopping() {
        return new Problem(
                        Problem.UNAVAILABLE,
                        "stopping",
                        "not executed: this node is stopping. Use another node, or try again after it has restarted")
                .header("Connection", "close")
                .later();
    }

    /** The group has not answered within the time limit of the request. */
    public static Problem late(ApiRequest request) {
        return unknown("timed out; the group is " + request.group().state() + ". "
                + request.group().stateDetail());
    }

    private static int status(Outcome.Reason reason) {
        return switch (reason) {
            case BUSY, BLOCKED, NOT_A_MEMBER -> Problem.UNAVAILABLE;
            case TOO_LARGE -> Problem.TOO_LARGE;
            case NO_SUCH_TARGET -> Problem.NOT_FOUND;
            case REFUSED -> Problem.CONFLICT;
        };
    }

    /** The response to a client whose token has too few rights. */
    public static Problem missingRole(Role role) {
        return new Problem(
                Problem.FORBIDDEN,
                "wrong-role",
                "this request requires a token with the role '" + role.label()
                        + "': see the NAME:ROLE = TOKEN lines in the credentials file");
    }

    /** The response to a request without a valid token, with an optional reason why one is required. */
    public static Problem unauthenticated(String why) {
        return new Problem(
                        Problem.UNAUTHORIZED,
                        "no-credentials",
                        why + "send a token from the credentials file: 'Authorization: Bearer TOKEN'")
                // Browsers consider only the first scheme, and ask the user for a password only for this one.
                .header("WWW-Authenticate", "Basic realm=\"consort\"");
    }
}
