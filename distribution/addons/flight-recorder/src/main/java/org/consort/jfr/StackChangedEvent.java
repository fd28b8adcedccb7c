package org.consort.jfr;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** The event {@code consort.StackChanged}. */
@Name("consort.StackChanged")
@Label("Stack Changed")
@Description("The group changed its protocol or transport")
@Category("Consort")
@StackTrace(false)
final class StackChangedEvent extends Event {

    @Label("Group")
    String group = "";

    @Label("Epoch")
    long epoch;

    @Label("Stack")
    String stack = "";

    @Label("Pause")
    @Description("How long delivery paused on this member")
    @Timespan(Timespan.MICROSECONDS)
    long pause;

    static void emit(String group, long epoch, String stack, long pauseMicros) {
        StackChangedEvent event = new StackChangedEvent();
        if (event.shouldCommit()) {
            event.group = group;
            event.epoch = epoch;
            event.stack = stack;
            event.pause = pauseMicros;
            event.commit();
        }
    }
}
