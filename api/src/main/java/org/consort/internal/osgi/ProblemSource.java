package org.consort.internal.osgi;

import java.util.List;
import org.consort.Health;

/** A service through which a component adds to the node's list of problems. */
public interface ProblemSource {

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

    /**
     * Returns the current problems, which {@link ProblemCode} creates. May be called from any thread, and does not wait
     * for the component.
     */
    List<Health.Problem> problems();
}
