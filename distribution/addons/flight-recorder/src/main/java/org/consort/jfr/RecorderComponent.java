package org.consort.jfr;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.Registration;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Records Flight Recorder events for every group in the container. */
@Component(immediate = true)
public final class RecorderComponent {

    /**
     * True if the JVM has Flight Recorder. A Java runtime that was built with {@code jlink} may lack it, in which case
     * nothing is recorded.
     */
    private static final boolean HAS_FLIGHT_RECORDER =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private final Map<Group, Registration> recorders = new ConcurrentHashMap<>();

    /** Called by the container. */
    public RecorderComponent() {}

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addGroup(Group group) {
        if (HAS_FLIGHT_RECORDER) {
            recorders.put(group, EventRecorder.record(group));
        }
    }

    void removeGroup(Group group) {
        Optional.ofNullable(recorders.remove(group)).ifPresent(Registration::close);
    }
}
