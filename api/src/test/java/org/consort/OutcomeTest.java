package org.consort;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.consort.Outcome.Reason;
import org.consort.database.DatabaseError;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ValueFuture;
import org.junit.jupiter.api.Test;

/** Tests the conversion between outcomes and exceptions, which carry the same information. */
class OutcomeTest {

    private static final Receipt RECEIPT = new Receipt(1, 5);
    private static final IOException CAUSE = new IOException("the cause");
    private static final List<Outcome.Failure<String>> FAILURES = List.of(
            new Outcome.NotExecuted<>(Reason.TOO_LARGE, "too large", Optional.of(CAUSE)),
            new Outcome.Rejected<>(DatabaseError.BODY_FAILED, "it threw", Optional.of(CAUSE)),
            new Outcome.Unknown<>("the node left", Optional.of(CAUSE)));

    private final CompletableFuture<Outcome<String>> source = new CompletableFuture<>();
    private final CompletableFuture<String> view = ValueFuture.of(source);

    @Test
    void a_future_completes_with_the_value_and_its_outcome_has_the_receipt() {
        source.complete(new Outcome.Done<>(RECEIPT, "value"));

        assertEquals("value", view.join());
        assertEquals(new Outcome.Done<>(RECEIPT, "value"), Outcome.of(view).join());
        assertEquals(
                new Outcome.Done<>(Receipt.NONE, 5),
                Outcome.of(view.thenApply(String::length)).join());
        assertEquals(
                new Outcome.Done<>(RECEIPT, RECEIPT),
                Outcome.of(CompletableFuture.completedFuture(RECEIPT)).join());
    }

    @Test
    void each_failure_outcome_converts_to_an_exception_and_back_without_loss() {
        for (Outcome.Failure<String> failure : FAILURES) {
            CompletableFuture<String> failed = ValueFuture.of(CompletableFuture.completedFuture(failure));

            Throwable thrown =
                    assertThrows(CompletionException.class, failed::join).getCause();
            assertEquals(
                    failure, assertInstanceOf(ConsortException.class, thrown).outcome());
            assertSame(CAUSE, thrown.getCause());
            assertEquals(failure, Outcome.of(failed).join());
            assertEquals(failure, Outcome.of(failed.thenApply(String::trim)).join());
        }
    }

    @Test
    void unrelated_exception_is_propagated_instead_of_converted_to_an_outcome() {
        CompletableFuture<Outcome<String>> outcome = Outcome.of(CompletableFuture.failedFuture(CAUSE));

        assertSame(CAUSE, assertThrows(CompletionException.class, outcome::join).getCause());
    }

    @Test
    void not_executed_exception_omits_the_stack_trace_only_for_the_reason_busy() {
        for (Reason reason : Reason.values()) {
            assertEquals(
                    reason == Reason.BUSY,
                    new NotExecutedException(reason, "").getStackTrace().length == 0,
                    reason.name());
        }
    }

    @Test
    void future_handle_callback_gets_the_busy_exception_without_a_completion_exception_wrapper() {
        source.complete(new Outcome.NotExecuted<>(Reason.BUSY, "full"));

        assertInstanceOf(
                NotExecutedException.class,
                view.handle((value, thrown) -> thrown).join());
    }

    @Test
    void only_temporary_reasons_for_a_not_executed_outcome_are_retryable() {
        assertEquals(
                List.of(Reason.BUSY, Reason.BLOCKED, Reason.NOT_A_MEMBER),
                Arrays.stream(Reason.values())
                        .filter(reason -> new NotExecutedException(reason, "").isRetryable())
                        .toList());
    }

    @Test
    void cancelling_the_future_of_the_caller_cancels_the_source_future_of_the_model() {
        assertTrue(view.cancel(false));

        assertTrue(view.isCancelled() && source.isCancelled());
        assertFalse(source.complete(new Outcome.Done<>(RECEIPT, "a lock")));
    }

    @Test
    void timeout_of_the_future_of_the_caller_also_ends_the_source_future_of_the_model() {
        Throwable thrown = view.orTimeout(1, TimeUnit.NANOSECONDS)
                .handle((value, failure) -> failure)
                .join();

        assertInstanceOf(TimeoutException.class, thrown);
        assertFalse(source.complete(new Outcome.Done<>(RECEIPT, "a lock")));
    }

    @Test
    void cancel_after_the_source_has_completed_fails_and_the_caller_gets_the_result() {
        // The stage that was added last runs first, so this stage runs before the result is propagated to the caller's
        // future.
        CompletableFuture<Boolean> hasResult = source.thenApply(granted -> !view.cancel(false) && view.isDone());

        source.complete(new Outcome.Done<>(RECEIPT, "a lock"));

        assertTrue(hasResult.join());
        assertEquals("a lock", view.join());
    }

    @Test
    void callback_on_the_outcome_sees_the_request_future_already_completed() {
        List<Predicate<CompletableFuture<String>>> checks = List.of(
                CompletableFuture::isDone,
                request -> "value".equals(request.getNow("absent")),
                request -> "value".equals(request.join()));
        for (Predicate<CompletableFuture<String>> check : checks) {
            CompletableFuture<Outcome<String>> behind = new CallbackFuture<>(() -> fail("it would wait"));
            CompletableFuture<String> request = ValueFuture.of(behind);
            CompletableFuture<Boolean> checked = Outcome.of(request).thenApply(outcome -> check.test(request));

            behind.complete(new Outcome.Done<>(RECEIPT, "value"));

            assertTrue(checked.join());
        }
    }

    @Test
    void callback_on_the_outcome_sees_the_request_future_already_failed() {
        CompletableFuture<Boolean> failed = Outcome.of(view).thenApply(outcome -> view.isCompletedExceptionally());

        source.complete(FAILURES.get(0));

        assertTrue(failed.join());
    }

    @Test
    void caller_cannot_complete_a_request_future_without_also_ending_its_source_future() {
        assertThrows(UnsupportedOperationException.class, () -> view.obtrudeValue("mine"));
        assertThrows(UnsupportedOperationException.class, () -> view.obtrudeException(CAUSE));

        assertEquals("mine", view.completeAsync(() -> "mine").join());

        assertFalse(source.complete(new Outcome.Done<>(RECEIPT, "a lock")));
    }

    @Test
    void completing_the_outcome_with_null_cancels_the_request() {
        Outcome.of(view).complete(null);

        assertTrue(view.isCancelled());
    }

    @Test
    void cancelling_the_outcome_cancels_the_request() {
        for (CompletableFuture<String> request : List.of(view, new CompletableFuture<String>())) {
            Outcome.of(request).cancel(false);

            assertTrue(request.isCancelled());
        }
    }
}
