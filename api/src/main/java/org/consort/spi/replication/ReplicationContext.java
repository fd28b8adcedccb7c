package org.consort.spi.replication;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.MemberId;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The services that the host offers to a {@link Replication} at its member. All methods must be called on the group's
 * thread.
 *
 * <p>The operations of a service ({@link #execute}, {@link #apply}) must be triggered only by log events. Each member
 * keeps a checkpoint of the service's state as bytes, and the operations that follow it. Joiners and objects that are
 * registered later get their state from the checkpoint and those operations. An object applies the operations later, on
 * a worker thread.
 */
@ProviderType
public interface ReplicationContext {

    /** Returns the ID of the local member. */
    MemberId self();

    /**
     * Returns true if this member's object has executed all of its calls. Returns false if this member has no object.
     */
    boolean isIdle();

    /**
     * Makes the objects of all replicas execute this call. The host compares their results, and ejects a replica that
     * differs from the majority. Call this only while handling a log event, and only from an
     * {@linkplain ReplicationAlgorithm#isActive active} algorithm.
     */
    void execute(ServiceCall call);

    /**
     * Changes the state of the service at all replicas. Call this only while handling a log event.
     *
     * @param own true at the member whose object already has this change from its {@link #attempt}
     */
    void apply(StateChange change, long index, boolean own);

    /**
     * Makes this member's object execute these calls speculatively, before their outcome is in the log. If the results
     * become too large, it executes only some of them, but at least one. There can be only one attempt at a time: it
     * ends with {@link #apply} of its change, or with {@link #discardAttempt}.
     */
    void attempt(List<ServiceCall> calls);

    /** Discards the current attempt, and restores the object to the state that is in the log. */
    void discardAttempt();

    /**
     * Submits a message to the log. The submission is retried until the message is ordered. The message is ignored
     * unless this member's object is serving at that point in the log. Messages may be reordered.
     *
     * @param message copied; {@link Replication#received} receives it
     */
    void send(ByteBuffer message);

    /**
     * Returns the result of a call to the caller, if the caller is at this member and has not been answered yet. The
     * result is held back until all earlier calls from this member have been answered, so the algorithm must answer
     * every call or report it as lost.
     */
    void answer(long call, ByteBuffer result);

    /** Reports to the caller, if it is at this member, that the result is lost. */
    void lost(long call, String why);

    /** Reports to all waiting callers of this service at this member that their results are lost. */
    void lostAll(String why);

    /** Refuses the call because too many calls are waiting. Only allowed during {@link Replication#ordered}. */
    void refuse(String why);
}
