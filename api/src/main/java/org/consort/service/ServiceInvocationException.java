package org.consort.service;

/**
 * Thrown to the caller when the service executed the call and threw an exception that the method does not declare, or
 * whose class has no constructor with a message or without parameters. Effects that the call had before it threw are
 * not undone. This represents the service's own exception, so it is not a {@link org.consort.ConsortException}.
 */
public final class ServiceInvocationException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private final String type;

    /**
     * Creates an exception that represents the exception thrown by the service.
     *
     * @param type name of the class that was thrown
     * @param message its message
     */
    public ServiceInvocationException(String type, String message) {
        super(type + ": " + message);
        this.type = type;
    }

    /** Returns the class name of the exception that the service threw. */
    public String type() {
        return type;
    }
}
