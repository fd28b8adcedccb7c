package org.consort.spi.replication;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The data replication algorithm of one service at one member. It decides how calls are executed. Every member has an
 * instance, whether it replicates the service or not.
 *
 * <p><em>Log events</em> ({@link #ordered}, {@link #confirmed}, {@link #received}, {@link #changed}) are reported in
 * the same order at all members. Only log events may change the state that {@link #save} writes. <em>Local events</em>
 * ({@link #executed}, {@link #attempted}) occur only at members that have an object. If they matter to other members,
 * the algorithm has to {@linkplain ReplicationContext#send send a message}. All methods are called on the group's
 * thread, so they must not block. They must not read a clock or a random source.
 */
public interface Replication {

    /**
     * Called when a call has been added to the log, provided that at least one member replicates the service.
     * {@link ReplicationContext#refuse} may be called only from this method.
     */
    void ordered(ServiceCall call);

    /**
     * Called when the replicas have agreed on the result of a call of {@link ReplicationContext#execute}. This precedes
     * {@link #executed} at every member.
     *
     * @param call the index of the call
     * @param voter a member whose object has computed that result
     */
    default void confirmed(long call, MemberId voter) {}

    /**
     * Called when a replica's message has been added to the log.
     *
     * @param by the sender, which still replicates the service
     * @param message borrowed for the call; not trusted
     * @throws MalformedException if the message is invalid: it is then ignored
     */
    void received(MemberId by, ByteReader message, long index);

    /**
     * Called when the replicas of the service or the members of the group have changed. Also called once at the
     * beginning of each incarnation, and after {@link #restore}.
     *
     * @param replicas the members whose objects serve now, longest-serving first
     * @param present the current members of the group
     * @param index position of the change in the log
     */
    void changed(List<MemberId> replicas, List<MemberId> present, long index);

    /**
     * Called before {@link #changed} if a replica has left the group, or the last one has failed. A call may have been
     * the cause, and must not end the other replicas too. If none remains, the host has already discarded the calls of
     * {@link ReplicationContext#execute} that were not confirmed. This is a log event.
     *
     * @param remaining the members whose objects still serve, longest-serving first
     * @return the indexes of further calls that the algorithm gives up, which must have had no effect on the state
     */
    default List<Long> replicaLost(List<MemberId> remaining) {
        return List.of();
    }

    /**
     * Called when this member's object has executed a call of {@link ReplicationContext#execute}, and the replicas have
     * agreed on its result. The calls are reported in log order.
     */
    default void executed(ServiceCall call, ByteBuffer result) {}

    /**
     * Called instead of {@link #executed} if the object had executed the call before this member rejoined, and its
     * result is no longer kept.
     */
    default void skipped(ServiceCall call) {}

    /** Called when this member's object has executed the calls of {@link ReplicationContext#attempt}. */
    default void attempted(SpeculativeResult attempt) {}

    /** Writes the replicated state. Called on the group's thread. */
    void save(ByteWriter out);

    /**
     * Restores a state that {@link #save} wrote at any member. If this is called at all, it is the first call.
     *
     * @throws MalformedException if the state is invalid
     */
    void restore(ByteReader in);
}
