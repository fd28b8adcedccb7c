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

    /**
     * Schedules a task to run after the given number of gossip intervals (gaps). Cancels any earlier scheduling of the
     * same task.
     */
    void call(Runnable task, int gaps);

    /** Returns the last view, even if this member is not in it. */
    View view();

    /** True if this member is in the group's current view. */
    boolean isMember();

    /**
     * Returns true if this member includes the full value in its reports. All other members report only the value's
     * digest.
     */
    boolean reportsFullValue();
}
