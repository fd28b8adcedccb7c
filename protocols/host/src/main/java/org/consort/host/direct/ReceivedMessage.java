package org.consort.host.direct;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.DirectMessage;
import org.consort.MemberId;

/**
 * An incoming message or request, as it is passed to the application's receiver. It can be answered at most once, from
 * any thread.
 */
final class ReceivedMessage implements DirectMessage {

    private final MemberId sender;
    private final Answers answers;
    private final RecordReader.Received record;
    private final AtomicBoolean answered = new AtomicBoolean();

    /** Sends a reply or a failure back to the sender of the message. */
    interface Answers {

        void reply(long id, ByteBuffer payload);

        void fail(RecordType type, long id, String detail);
    }

    ReceivedMessage(MemberId sender, Answers answers, RecordReader.Received record) {
        this.sender = sender;
        this.answers = answers;
        this.record = record;
    }

    @Override
    public MemberId sender() {
        return sender;
    }

    @Override
    public ByteBuffer payload() {
        return ByteBuffer.wrap(requireNonNull(record.payload()));
    }

    @Override
    public boolean isRequest() {
        return record.type() == RecordType.REQUEST;
    }

    @Override
    public void reply(ByteBuffer payload) {
        requireNonNull(payload, "payload");
        if (isRequest()) {
            checkFirstAnswer();
            answers.reply(record.id(), payload);
        }
    }

    @Override
    public void reject(String why) {
        requireNonNull(why, "why");
        checkFirstAnswer();
        answers.fail(RecordType.REJECTED, record.id(), why);
    }

    /** Answers with a failure, unless the message was already answered. */
    void fail(RecordType type, String detail) {
        if (!answered.getAndSet(true)) {
            answers.fail(type, record.id(), detail);
        }
    }

    /** Records that the receiver has returned. For a message that is not a request, that counts as the answer. */
    void processed() {
        if (!isRequest()) {
            answered.set(true);
        }
    }

    private void checkFirstAnswer() {
        if (answered.getAndSet(true)) {
            throw new IllegalStateException(
                    this + " was answered already: reply to a request or reject it once, and reject any other"
                            + " message before the receiver returns");
        }
    }

    @Override
    public String toString() {
        return (isRequest() ? "a request" : "a message") + " of " + record.length() + " bytes from " + sender
                + " with the subject '" + record.subject() + "'";
    }
}
