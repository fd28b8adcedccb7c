package org.consort.internal.osgi;

/**
 * Signals that a configuration can't be applied yet because it is waiting for something, and not because it is wrong.
 */
public final class PostponedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message names what the configuration is waiting for. The message is shown after the
     * words "waits for".
     */
    public PostponedException(String awaited) {
        super(awaited);
    }
}
