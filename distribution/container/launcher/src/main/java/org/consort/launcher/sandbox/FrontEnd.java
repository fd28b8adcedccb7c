package org.consort.launcher.sandbox;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consort.Provisional;

/** A server for clients that an add-on's command adds to each member of a {@link Sandbox}. */
@Provisional
public interface FrontEnd {

    /** Creates a front end when a sandbox starts. */
    interface Factory {

        /** Returns the front end for a sandbox that already has these members. */
        FrontEnd create(List<SandboxMember> existing) throws IOException;
    }

    /** Returns the port of each member. The size of the list determines the number of members. */
    List<Integer> ports();

    /** Throws if a member is not running and another process is using its port. */
    void checkFree(List<SandboxMember> members) throws IOException;

    /** Configures a new member. {@code members} lists all members of the sandbox, including the new member. */
    void configure(SandboxMember member, List<SandboxMember> members) throws IOException;

    /** Waits until every member serves clients, and throws if that takes longer than {@code wait}. */
    void await(Duration wait) throws IOException;

    /** Commands for the user to try. */
    List<String> examples();
}
