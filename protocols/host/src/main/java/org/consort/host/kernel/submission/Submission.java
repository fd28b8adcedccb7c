package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.base.wire.Entries;
import org.consort.spi.CallbackFuture;

/**
 * The future of one submission. There are two kinds, so that neither users nor models need a second future for each
 * message.
 */
public abstract class Submission<T> extends CallbackFuture<T> {

    private Submission(Runnable beforeWaiting) {
        super(beforeWaiting);
    }

    /** The submission is in the log, and a model has responded with this result. */
    public abstract void acknowledge(Receipt receipt, ByteBuffer result);

    /** The submission is not in the log, or may not be. */
    public abstract void fail(Outcome.Failure<?> failure);

    /** The kind of its entry. */
    abstract int kind();

    /** Returns a future that passes its outcome on to this one, and that the submitter can't cancel or complete. */
    OfOutcome relay() {
        OfOutcome own = new OfOutcome(kind(), () -> {});
        own.thenAccept(this::finish);
        return own;
    }

    private void finish(Outcome<ByteBuffer> outcome) {
        if (outcome instanceof Outcome.Done<ByteBuffer> done) {
            acknowledge(done.receipt(), done.value());
        } else {
            fail(outcome.asFailure());
        }
    }

    /** For users: completes with the receipt, or exceptionally. */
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

    /** For models and the host: completes with the outcome, never exceptionally. */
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
