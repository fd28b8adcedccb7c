package org.consort.spi.replication;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.MemberId;

/**
 * The services that the host offers to a {@link Replication} at its member. All methods must be called on the group's thread.
 *
 * <p>The operations of a service ({@link #execute}, {@link #apply}) follow from log events only. Each member keeps a checkpoint of the service's
 * state as bytes, and the operations since. Joiners and objects that are registered later get their state from these. An object applies the
 * operations later, on a worker thread.
 */
public interface ReplicationContext {

    /** This member. */
    MemberId self();

    /** Whether a member whose results differ must leave the group. */
    boolean ejectsOnMismatch();

    /** Whether this member's object has executed all its calls; false if there is no object. */
    boolean isIdle();

    /** For a log event: the objects of all replicas execute this call. */
    void execute(ServiceCall call);

    /**
     * For a log event: changes the state of the service at all replicas.
     *
     * @param own true at the member whose object has this change already, from its {@link #attempt}
     */
    void apply(StateChange change, long index, boolean own);

    /**
     * This member's object executes these calls now, before their outcome is in the log. If the results become too large, it executes only some of
     * them, but at least one. There can be only one attempt at a time: it ends with {@link #apply} of its change, or with {@link #discardAttempt}.
     */
    void attempt(List<ServiceCall> calls);

    /** Discards the present attempt: the object gets the state that is in the log again. */
    void discardAttempt();

    /**
     * Submits a message to the log. It is repeated until it is ordered, or until this member's object stops serving. Messages may be reordered.
     *
     * @param message copied; {@link Replication#received} receives it
     */
    void send(ByteBuffer message);

    /** Gives the caller the result, if the caller is at this member and has no answer yet. */
    void answer(long call, ByteBuffer result);

    /** Tells the caller, if it is at this member, that the result is lost. */
    void lost(long call, String why);

    /** Tells all callers of this service at this member that still wait that their results are lost. */
    void lostAll(String why);

    /** Refuses the call because too many wait. Only allowed during {@link Replication#ordered}. */
    void refuse(String why);

    /** For a log event: the member's object stops serving, and must fetch the state again. */
    void demote(MemberId member, String why);

    /**
     * For a log event: the results of a member differ from the majority's. This is counted. If {@link #ejectsOnMismatch} is true, the member leaves the
     * group.
     */
    void mismatch(MemberId member, String why);
}
