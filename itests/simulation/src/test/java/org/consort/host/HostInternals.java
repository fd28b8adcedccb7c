package org.consort.host;

import java.io.PrintStream;
import org.consort.Group;
import org.consort.host.base.runtime.Environment;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.member.LocalMember;

/** Gives the simulation's tests the parts of a group that the host does not publish. */
public final class HostInternals {

    private HostInternals() {}

    /** The current incarnation of a group's member. */
    public static LocalMember member(Group group) {
        return ((HostedGroup) group).local().orElseThrow();
    }

    public static GroupContext context(Group group) {
        return ((HostedGroup) group).context();
    }

    public static void beginJoinReminder(Group group, Environment environment, PrintStream out) {
        new JoinReminder(group, environment, out).begin();
    }
}
