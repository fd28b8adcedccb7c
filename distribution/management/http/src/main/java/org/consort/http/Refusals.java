package org.consort.http;

import org.consort.Outcome;

/** The responses to requests that were not carried out, or whose outcome is unknown, in consistent words. */
final class Refusals {

    private Refusals() {}

    /** The request was certainly not carried out. */
    static Problem rejected(Outcome.Reason reason, String detail) {
        Problem problem = new Problem(status(reason), "rejected", "not executed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
        return status(reason) == Problem.UNAVAILABLE ? problem.later() : problem;
    }

    /** A model has refused the request: nothing has changed. */
    static Problem refused(String reason, String detail) {
        int status = reason.startsWith("NO_SUCH") ? Problem.NOT_FOUND : Problem.CONFLICT;
        return new Problem(status, "refused", "nothing was changed: " + detail)
                .with("outcome", "rejected")
                .with("reason", reason);
    }

    /** The request may have been carried out, or may still be. */
    static Problem unknown(String detail) {
        return new Problem(Problem.UNKNOWN, "unknown", "the request may have been executed, or may still be: " + detail)
                .with("outcome", "unknown");
    }

    /** The server accepts no more requests. */
    static Problem stopping() {
        return new Problem(
                        Problem.UNAVAILABLE,
                        "stopping",
                        "not executed: this node is stopping. Use another node, or try again after it has restarted")
                .header("Connection", "close")
                .later();
    }

    /** The group has not answered within the time limit of the request. */
    static Problem late(ApiRequest request) {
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
}
