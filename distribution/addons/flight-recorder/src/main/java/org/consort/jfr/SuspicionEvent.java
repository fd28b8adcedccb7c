package org.consort.jfr;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import org.consort.MemberId;

/** The event {@code consort.Suspicion}. */
@Name("consort.Suspicion")
@Label("Suspicion")
@Description("This member started or stopped suspecting another member")
@Category("Consort")
@StackTrace(false)
final class SuspicionEvent extends Event {

    @Label("Group")
    String group = "";

    @Label("Member")
    String member = "";

    @Label("Suspected")
    boolean suspected;

    @Label("Why")
    String why = "";

    static void emit(String group, MemberId member, boolean suspected, String why) {
        SuspicionEvent event = new SuspicionEvent();
        if (event.shouldCommit()) {
            event.group = group;
            event.member = member.toString();
            event.suspected = suspected;
            event.why = why;
            event.commit();
        }
    }
}
