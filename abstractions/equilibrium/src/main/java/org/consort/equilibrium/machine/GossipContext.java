package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.View;

/**
 * What an {@link AgreementState} needs from the host: messages, log entries and timers. Called on the group's thread,
 * which also runs all callbacks.
 */
interface GossipContext {

    /** Sends a message to all members. Any of them may miss it. */
    void broadcast(ByteBuffer message, Consumer<Outcome<ByteBuffer>> then);

    /** Submits an entry to the log. */
    void order(ByteBuffer entry, Consumer<Outcome<ByteBuffer>> then);

    /** Runs a task after this many gaps. Replaces the time for which the task was scheduled before. */
    void call(Runnable task, int gaps);

    /** The last view, even if this member is not in it. */
    View view();

    /** True if this member is in the view. */
    boolean isMember();

    /**
     * True if this member is the one that writes the value itself into its reports; the others write only its digest.
     */
    boolean reportsFullValue();
}
