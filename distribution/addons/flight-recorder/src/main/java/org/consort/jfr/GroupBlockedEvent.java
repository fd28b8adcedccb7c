package org.consort.jfr;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** The event {@code consort.GroupBlocked}, which lasts for as long as the group is blocked. */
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

    /** Creates the event and starts its timing; {@link #commit} ends it. */
    static GroupBlockedEvent begun(String group, String why) {
        GroupBlockedEvent event = new GroupBlockedEvent();
        event.group = group;
        event.why = why;
        event.begin();
        return event;
    }
}
