package org.consort.internal.osgi;

import java.util.Optional;

/**
 * A service through which a component reports an error, or what it is waiting for. The {@code status} command queries
 * all of these services.
 */
public interface ComponentStatus {

    /**
     * The property that marks a component whose PID is a factory PID. The {@code status} command reports a
     * configuration file of such a component if the file name lacks the suffix {@code -NAME}.
     */
    String FACTORY_CONFIGURATION = "component.configuration=factory";

    /**
     * The property that marks a component of which a container has only one instance. The {@code status} command
     * reports a configuration file of such a component if the file name has a suffix {@code -NAME}.
     */
    String SINGLE_CONFIGURATION = "component.configuration=single";

    /** How a report affects the node's health. */
    enum Severity {
        /** The node is healthy, but the operator should know. */
        NOTICE,
        /** The component is waiting for something, and the problem may resolve itself. */
        WAITING,
        /** There is a problem that requires action by the operator. */
        ERROR
    }

    /**
     * A component's status message with its severity.
     *
     * @param text the message for the operator; it begins with the name of the component or of its file
     */
    record Report(Severity severity, String text) {}

    /**
     * Returns the current report, or empty if there is nothing to report. May be called from any thread, and does not
     * wait for the component.
     */
    Optional<Report> report();
}
