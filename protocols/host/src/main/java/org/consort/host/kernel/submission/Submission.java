package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.base.wire.Entries;
import org.consort.spi.CallbackFuture;

/**
 * The future of one submission. It has one subclass for users and one for models, so that neither needs a second future
 * per message to convert the result.
 */
public abstract class Submission<T> extends CallbackFuture<T> {

    private Submission(Runnable beforeWaiting) {
        super(beforeWaiting);
    }

    /** Completes the submission, which was delivered with the given receipt, with the model's result. */
    public abstract void acknowledge(Receipt receipt, ByteBuffer result);

    /** Fails the submission, which was not executed or has an unknown outcome. */
    public abstract void fail(Outcome.Failure<?> failure);

    /** Returns the kind of log entry that this submission becomes. */
    abstract int kind();

    /** Returns a future that passes its outcome on to this future, and that the submitter can't cancel or complete. */
    OfOutcome relay() {
        OfOutcome own = new OfOutcome(kind(), () -> {});
        own.thenAccept(this::finish);
        return own;
    }

    /** Completes or fails the submission. */
    public void finish(Outcome<ByteBuffer> outcome) {
        if (outcome instanceof Outcome.Done<ByteBuffer> done) {
            acknowledge(done.receipt(), done.value());
        } else {
            fail(outcome.asFailure());
        }
    }

    /** The future for users. It completes with the receipt, or exceptionally. */
    static final class OfReceipt extends Submission<Receipt> {

        OfReceipt(Runnable beforeWaiting) {
            super(beforeWaiting);
        }

        @Override
        int kind() {
            return Entries.MESSAGE;
        }

        @Override
        public void acknowledge(Receipt receipt, ByteBuffer result) {
            complete(receipt);
        }

        @Override
        public void fail(Outcome.Failure<?> failure) {
            completeExceptionally(failure.exception());
        }
    }

    /** The future for models and the host. It completes with the outcome, and never exceptionally. */
    static final class OfOutcome extends Submission<Outcome<ByteBuffer>> {

        private final int kind;

        OfOutcome(int kind, Runnable beforeWaiting) {
            super(beforeWaiting);
            this.kind = kind;
        }

        @Override
        int kind() {
            return kind;
        }

        @Override
        public void acknowledge(Receipt receipt, ByteBuffer result) {
            complete(new Outcome.Done<>(receipt, result));
        }

        @Override
        public void fail(Outcome.Failure<?> failure) {
            complete(failure.asFailure());
        }
    }
}
