package org.consort.service;

/**
 * The service executed the call and threw an exception that the method does not declare, or whose class has no
 * constructor with a message. The call's effects before that are not undone. This represents the service's own
 * exception, so it is not a {@link org.consort.ConsortException}.
 */
public final class ServiceInvocationException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private final String type;

    /**
     * Creates an exception for what was thrown.
     *
     * @param type name of the class that was thrown
     * @param message its message
     */
    public ServiceInvocationException(String type, String message) {
        super(type + ": " + message);
        this.type = type;
    }

    /** Name of the class that was thrown. */
    public String type() {
        return type;
    }
}
