package org.consort.commands;

import org.consort.Outcome;
import org.consort.spi.access.Role;

/** Creates consistently worded problems for requests that were not executed or whose outcome is unknown. */
public final class Refusals {

    private Refusals() {}

    /** Returns the problem for a request that was definitely not executed. */
    public static Problem rejected(Outcome.Reason reason, String detail) {
        Problem problem = new Problem(status(reason), "rejected", "not executed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
        return status(reason) == Problem.UNAVAILABLE ? problem.later() : problem;
    }

    /** Returns the problem for a request that a model rejected without changing anything. */
    public static Problem refused(String reason, String detail) {
        int status = reason.startsWith("NO_SUCH") ? Problem.NOT_FOUND : Problem.CONFLICT;
        return new Problem(status, "refused", "nothing was changed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
    }

    /**
     * Returns the problem for a request whose outcome is unknown: it may have been executed, or may still be executed.
     */
    public static Problem unknown(String detail) {
        return new Problem(Problem.UNKNOWN, "unknown", "the request may have been executed, or may still be: " + detail)
                .with("outcome", "unknown");
    }

    /** Returns the problem for a request that arrives while the server is stopping. */
    public static Problem stopping() {
        return new Problem(
                        Problem.UNAVAILABLE,
                        "stopping",
                        "not executed: this node is stopping. Use another node, or try again after it has restarted")
                .header("Connection", "close")
                .later();
    }

    /** Returns the problem for a request that timed out while it waited for the group. */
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

    /** Returns the problem for a client whose token lacks the required role. */
    public static Problem missingRole(Role role) {
        return new Problem(
                Problem.FORBIDDEN,
                "wrong-role",
                "this request requires a token with the role '" + role.label()
                        + "': see the NAME:ROLE = TOKEN lines in the credentials file");
    }

    /** Returns the problem for a request without a valid token. The argument may explain why a token is required. */
    public static Problem unauthenticated(String why) {
        return new Problem(
                        Problem.UNAUTHORIZED,
                        "no-credentials",
                        why + "send a token from the credentials file: 'Authorization: Bearer TOKEN'")
                // Browsers consider only the first authentication scheme, and prompt for a password only if it is
                // Basic.
                .header("WWW-Authenticate", "Basic realm=\"consort\"");
    }
}
