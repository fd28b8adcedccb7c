package org.consort.host.base.metrics;

import org.consort.MemberId;
import org.consort.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a group's rare events with Java Flight Recorder, if this JVM has it. An event costs only a method call while
 * no recording runs. During a recording, the JVM inserts calls to its own packages into the event classes. A container
 * may hide these packages: then the event is lost, and the group continues.
 */
public final class FlightRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(FlightRecorder.class);

    /** A runtime made by {@code jlink} may be without it, and a container may not export it. */
    private static final boolean PRESENT = isPresent();

    private FlightRecorder() {}

    private static boolean isPresent() {
        try {
            return Class.forName("jdk.jfr.Event", false, FlightRecorder.class.getClassLoader()) != null;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** A view was installed here. */
    public static void view(String group, View view) {
        try {
            if (PRESENT) {
                ViewInstalledEvent.emit(group, view);
            }
        } catch (LinkageError e) {
            lost(e);
        }
    }

    /** This member suspects another member, or no longer does. */
    public static void suspicion(String group, MemberId member, boolean suspected, String why) {
        try {
            if (PRESENT) {
                SuspicionEvent.emit(group, member, suspected, why);
            }
        } catch (LinkageError e) {
            lost(e);
        }
    }

    /** The group changed to another stack. */
    public static void stack(String group, long epoch, String stack, long pauseMicros) {
        try {
            if (PRESENT) {
                StackChangedEvent.emit(group, epoch, stack, pauseMicros);
            }
        } catch (LinkageError e) {
            lost(e);
        }
    }

    /**
     * The group is blocked from now on.
     *
     * @return must be run when the group is no longer blocked
     */
    public static Runnable blocked(String group, String why) {
        try {
            return PRESENT ? GroupBlockedEvent.begun(group, why) : () -> {};
        } catch (LinkageError e) {
            lost(e);
            return () -> {};
        }
    }

    static void lost(LinkageError why) {
        LOG.warn("CONSORT-H109 an event could not be written to Java Flight Recorder: {}", why.toString());
    }
}
