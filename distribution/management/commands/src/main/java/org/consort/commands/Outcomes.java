package org.consort.commands;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.Outcome;

/** Waits for the outcomes of requests, and turns failures into problems. */
public final class Outcomes {

    private Outcomes() {}

    /**
     * Returns the result of a request, with its receipt.
     *
     * @throws Problem if the request was not executed or was rejected, or if its outcome is unknown
     */
    public static <T> Outcome.Done<T> done(ApiRequest apiRequest, Supplier<CompletableFuture<T>> request)
            throws InterruptedException {
        try {
            return done(apiRequest
                    .await(Outcome.of(apiRequest.call(request)))
                    .orElseThrow(() -> Refusals.late(apiRequest)));
        } catch (ConsortException e) {
            return done(e.outcome());
        }
    }

    static <T> Outcome.Done<T> done(Outcome<T> reply) {
        if (reply instanceof Outcome.Done<T> done) {
            return done;
        }
        throw problem((Outcome.Failure<T>) reply);
    }

    /**
     * Converts the failed outcome of a group request to the {@code Problem} (error response) that the client receives.
     */
    static Problem problem(Outcome.Failure<?> failure) {
        if (failure instanceof Outcome.Rejected<?> no) {
            return Refusals.refused(no.errorCode().name(), no.detail());
        } else if (failure instanceof Outcome.NotExecuted<?> no) {
            return Refusals.rejected(no.reason(), no.detail());
        }
        return Refusals.unknown(failure.detail());
    }

    /**
     * Runs a synchronous operation of a model and returns its result. Such an operation reports failures by throwing,
     * and they are converted to problems.
     */
    static <T> T now(ApiRequest request, Supplier<T> operation) {
        try {
            return request.call(operation);
        } catch (ConsortException e) {
            return Outcomes.<T>done(e.outcome()).value();
        }
    }
}
