package org.consort.spi.protocol;

import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.Provisional;
import org.consort.VoterId;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;

/**
 * A protocol that keeps its log on disk, restarts from it, and has fixed voters. If a factory says that its settings
 * are {@linkplain ProtocolFactory#isDurable durable}, it gets a {@link DurableContext}, and has to return an instance
 * of this type. With other settings, the host calls none of these methods. The rules of {@link Protocol} apply to them.
 *
 * <p>If the next epoch has the same protocol, the host appends its records to the same log, without a snapshot. So
 * before {@link #stop} returns, an instance whose epoch {@linkplain ProtocolContext#isOver is over} must have stored
 * the records from which {@link #resume} delivers all entries of that epoch. A restart reads those records with an
 * instance that has the settings of that epoch, so a factory must accept all settings that its earlier versions did.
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
     * @return false if this member has joined, and does not know yet where it begins; nothing is stored then, and the
     *     host asks again
     */
    boolean checkpoint();

    /**
     * Reports that records are stable on disk. This covers everything that was stored before the
     * {@link DurableContext#sync} call that returned this token.
     */
    void stored(long token, long nowNanos);

    /**
     * Reports that the disk has failed or, with an empty reason, that it works again. In between, nothing becomes
     * stable. What was stored is kept, and written when the disk works again. Meanwhile the protocol must not block the
     * other members.
     */
    void diskFails(String why, long nowNanos);

    /**
     * Passes a record from disk to the protocol. Records come oldest first, before {@link #resume}. The slab is
     * borrowed: retain what is needed.
     */
    void recovered(Slab slab, int offset, int length);

    /**
     * Restarts the protocol from its records, in place of {@link #start}. It delivers what the records show to be
     * committed, and then takes part as the {@link VoterId voter} whose disk this node has. The process is not in the
     * view yet: it delivers and installs what it has missed, until the host has asked to {@linkplain #admit admit} it
     * and a view contains it. It gets no submissions, links or suspicions before that.
     *
     * @param start the state at the checkpoint with which the records begin; without records, the beginning of the
     *     epoch
     * @param self this process, with its disk
     * @throws MalformedException if the records can't be decoded, or do not fit the snapshot
     */
    void resume(EpochStart start, Member self, long nowNanos);

    /**
     * Lists the other processes that have a log of this group and are in contact, and replaces the previous list.
     * Frames can be exchanged with them even if they are not in the view. Members of the view are sure to be listed
     * only while this process is not one itself. A listed process replaces any other on the same disk.
     */
    void replicas(List<Member> present, long nowNanos);

    /**
     * The first {@linkplain #recovered record} for another node, which continues from a snapshot of what is delivered
     * here, as with Raft's InstallSnapshot.
     *
     * @return empty if this instance can't provide one now
     */
    Optional<byte[]> snapshotRecord();

    /**
     * The records that follow another node's {@link #snapshotRecord} of the same epoch. They keep this node's promises:
     * its vote, and the entries that it has acknowledged but not delivered. The host then stops this instance, and
     * {@linkplain #resume resumes} another one.
     */
    List<byte[]> recordsToKeep();

    /**
     * Asks for other voters. The host repeats the call at all members until {@link DurableContext#voters} reports the
     * change, or its time is over. A protocol ignores the call unless the voters are the expected ones, the new ones
     * have caught up, and a majority of both sets is reachable.
     */
    void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos);
}
