package org.consort.deployer;

/** Thrown when a deployment task fails at this member. The message is meant for operators. */
final class DeploymentException extends RuntimeException {

    private static final long serialVersionUID = 1;
    private static final int MAX_CAUSES = 8;

    DeploymentException(String message) {
        super(message);
    }

    DeploymentException(String what, Throwable cause) {
        super(what + ": " + describe(cause), cause);
    }

    /**
     * Describes the root cause in one line. The wrapping exceptions come from the framework, and add no information.
     */
    private static String describe(Throwable failure) {
        Throwable root = failure;
        for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
            root = root.getCause();
        }
        return root.toString().replaceAll("\\s+", " ");
    }
}
