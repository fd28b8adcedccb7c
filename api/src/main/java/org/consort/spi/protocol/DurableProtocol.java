package org.consort.spi.protocol;

import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.Provisional;
import org.consort.VoterId;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;

/**
 * A protocol that keeps its log on disk, restarts from it, and has fixed voters. If a factory reports that the settings
 * are {@linkplain ProtocolFactory#isDurable durable}, the factory gets a {@link DurableContext}, and has to return an
 * instance of this type. With other settings, the host calls none of these methods. The rules of {@link Protocol} also
 * apply to these methods.
 *
 * <p>If the next epoch has the same protocol, the host appends its records to the same log, without a snapshot. So
 * before {@link #stop} returns, an instance whose epoch {@linkplain ProtocolContext#isOver is over} must have stored
 * the records from which {@link #resume} delivers all entries of that epoch. A restart reads those records with an
 * instance that has the settings of that epoch, so a factory must accept all settings that its earlier versions
 * accepted.
 */
@Provisional
public interface DurableProtocol extends Protocol {

    /**
     * Writes the records that are needed to continue from the current delivered state. The protocol must call
     * {@link DurableContext#store} for them before it returns. The host stores a snapshot of that state with them,
     * unless the log of the previous epoch leads to that state. Called before anything else is stored, and again when
     * there are many records. Earlier records are dropped when the snapshot and the new records are stable.
     * {@link #stored} is not called before a restart could restore the state of the first checkpoint.
     *
     * @return false if this member has joined, and does not know yet at which position its log begins; nothing is
     *     stored in that case, and the host calls this method again later
     */
    boolean checkpoint();

    /**
     * Reports that records are stable on disk. This covers everything that was stored before the
     * {@link DurableContext#sync} call that returned this token.
     */
    void stored(long token, long nowNanos);

    /**
     * Reports that the disk has failed or, if the reason is empty, that the disk works again. While the disk is
     * failing, no record becomes stable. Records that were stored are kept, and are written when the disk works again.
     * In the meantime, the protocol must not block the other members.
     */
    void diskFails(String why, long nowNanos);

    /**
     * Passes a record that was read from disk to the protocol. Records are passed oldest first, before {@link #resume}
     * is called. The slab is borrowed, so the protocol must retain it if it needs the bytes later.
     */
    void recovered(Slab slab, int offset, int length);

    /**
     * Restarts the protocol from its records, in place of {@link #start}. The protocol delivers the entries that the
     * records show to be committed, and then takes part as the {@link VoterId voter} whose disk this node has. The
     * process is not in the view yet: it delivers the entries and installs the views that it has missed, until the host
     * has asked to {@linkplain #admit admit} it and a view contains it. It gets no submissions, links or suspicions
     * until then.
     *
     * @param start the state at the checkpoint with which the records begin; without records, the beginning of the
     *     epoch
     * @param self this process, with its disk
     * @throws MalformedException if the records can't be decoded, or do not fit the snapshot
     */
    void resume(EpochStart start, Member self, long nowNanos);

    /**
     * Passes the current list of the other processes that have a log of this group and are in contact with this node.
     * The list replaces the previous list. Frames can be exchanged with these processes even if they are not in the
     * view. Members of the view are guaranteed to be listed only while this process is not in the view itself. A listed
     * process replaces any other process that runs on the same disk.
     */
    void replicas(List<Member> present, long nowNanos);

    /**
     * Returns the first {@linkplain #recovered record} for another node that is going to continue from a snapshot of
     * this node's delivered state, as with Raft's InstallSnapshot.
     *
     * @return empty if this instance can't provide such a record now
     */
    Optional<byte[]> snapshotRecord();

    /**
     * Returns the records that this node must store after the {@link #snapshotRecord} that it has received from another
     * node of the same epoch. These records preserve this node's commitments: its vote, and the entries that it has
     * acknowledged but not delivered. The host then stops this instance, and {@linkplain #resume resumes} a new
     * instance.
     */
    List<byte[]> recordsToKeep();

    /**
     * Requests a change of the voters from {@code expected} to {@code wanted}. The host repeats the call at all members
     * until {@link DurableContext#voters} reports the change, or the request times out. A protocol ignores the call
     * unless the current voters are the expected voters, the new voters have caught up, and a majority of both sets is
     * reachable.
     */
    void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos);
}
