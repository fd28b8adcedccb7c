package org.consort.host;

import java.io.PrintStream;
import org.consort.Group;
import org.consort.host.base.runtime.Environment;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.member.LocalMember;

/** Gives the simulation tests access to the package-private parts of a group. */
public final class HostInternals {

    private HostInternals() {}

    /** Returns the current incarnation of the group's local member. */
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
