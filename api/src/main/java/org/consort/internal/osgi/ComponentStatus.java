package org.consort.internal.osgi;

import java.util.Optional;

/** A service through which a component says what is wrong, or what it waits for. {@code status} asks all of them. */
public interface ComponentStatus {

    /**
     * The property of a component whose PID is a factory PID. {@code status} reports a file without a dash and a name.
     */
    String FACTORY_CONFIGURATION = "component.configuration=factory";

    /**
     * The property of a component that a container has only once. {@code status} reports a file with a dash and a name.
     */
    String SINGLE_CONFIGURATION = "component.configuration=single";

    /** How a report affects the node's health. */
    enum Severity {
        /** The node is healthy, but the operator should know. */
        NOTICE,
        /** It may resolve itself. */
        WAITING,
        /** The operator has to act. */
        ERROR
    }

    /**
     * What a component has to say.
     *
     * @param text for the operator; it begins with the component or its file
     */
    record Report(Severity severity, String text) {}

    /** Returns the current report; empty if all is well. Any thread; does not wait for the component. */
    Optional<Report> report();
}
