package org.consort.host.base.metrics;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** The event {@code consort.GroupBlocked}: lasts for as long as the group is blocked. */
@Name("consort.GroupBlocked")
@Label("Group Blocked")
@Description("The group could not order messages")
@Category("Consort")
@StackTrace(false)
final class GroupBlockedEvent extends Event {

    @Label("Group")
    String group = "";

    @Label("Why")
    String why = "";

    static Runnable begun(String group, String why) {
        GroupBlockedEvent event = new GroupBlockedEvent();
        if (!event.isEnabled()) {
            return () -> {};
        }
        event.group = group;
        event.why = why;
        event.begin();
        return event::finish;
    }

    private void finish() {
        try {
            commit();
        } catch (LinkageError e) {
            FlightRecorder.lost(e);
        }
    }
}
