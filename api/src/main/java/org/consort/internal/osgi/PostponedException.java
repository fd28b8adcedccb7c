package org.consort.internal.osgi;

/** A configuration can't be applied yet, but it needs no correction. */
public final class PostponedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates one. The message continues the words "waits for". */
    public PostponedException(String awaited) {
        super(awaited);
    }
}
