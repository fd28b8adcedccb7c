package org.consort.shell;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.Outcome;

/** Waits for the outcomes of requests. */
final class Outcomes {

    private static final int SECONDS = 30;

    private Outcomes() {}

    /**
     * Returns the result, with its receipt. Waits at most for the time of {@code --wait}.
     *
     * @throws CommandFailure if the request was not carried out, or if that is unknown
     */
    static <T> Outcome.Done<T> done(Arguments arguments, CompletableFuture<T> future) throws InterruptedException {
        Outcome<T> reply;
        try {
            reply = Outcome.of(future).get(arguments.number("--wait", SECONDS), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CommandFailure("outcome unknown, timed out: the request may have been executed, or may still be");
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request failed unexpectedly: " + e.getCause(), e);
        }
        if (reply instanceof Outcome.Done<T> done) {
            return done;
        } else if (reply instanceof Outcome.Rejected<T> no) {
            throw new CommandFailure("rejected, nothing was changed: " + no.errorCode() + ". " + no.detail());
        } else if (reply instanceof Outcome.NotExecuted<T> no) {
            throw new CommandFailure("not executed: " + no.reason() + ". " + no.detail());
        }
        throw new CommandFailure("outcome unknown, the request may or may not have been executed: " + reply);
    }
}
