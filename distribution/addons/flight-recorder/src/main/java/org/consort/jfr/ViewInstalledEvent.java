package org.consort.jfr;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import org.consort.View;

/** The event {@code consort.ViewInstalled}. */
@Name("consort.ViewInstalled")
@Label("View Installed")
@Description("The members of a group changed")
@Category("Consort")
@StackTrace(false)
final class ViewInstalledEvent extends Event {

    @Label("Group")
    String group = "";

    @Label("View")
    long view;

    @Label("Members")
    String members = "";

    static void emit(String group, View view) {
        ViewInstalledEvent event = new ViewInstalledEvent();
        if (event.shouldCommit()) {
            event.group = group;
            event.view = view.number();
            event.members = view.members().toString();
            event.commit();
        }
    }
}
