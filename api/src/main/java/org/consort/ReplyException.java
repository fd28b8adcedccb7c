package org.consort;

import java.util.Optional;

/** A model has not executed a request, or may not have. Thrown by methods that do not return a {@link Reply}. */
public final class ReplyException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Reply<?> reply;

    /**
     * Creates an exception with the detail of the reply as its message.
     *
     * @throws IllegalArgumentException if the request was executed
     */
    public ReplyException(Reply<?> reply) {
        super(detail(reply));
        this.reply = reply;
    }

    /** The reply: refused, rejected or unknown. */
    public <T> Reply<T> reply() {
        return reply.missed();
    }

    /** Why the model refused it; empty if the request was rejected, or its outcome is unknown. */
    public Optional<ErrorCode> refusal() {
        return reply.refusal();
    }

    private static String detail(Reply<?> reply) {
        if (reply instanceof Reply.Refused<?> no) {
            return no.detail();
        } else if (reply instanceof Reply.Rejected<?> no) {
            return no.detail();
        } else if (reply instanceof Reply.Unknown<?> unknown) {
            return "the request may have been executed: " + unknown.detail();
        }
        throw new IllegalArgumentException("this reply is not an error: " + reply);
    }
}
