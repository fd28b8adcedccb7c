package org.consort.spi.protocol;

import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.spi.Frame;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The context of a {@link DurableProtocol}, which gives the protocol access to its log on disk. Implemented by the
 * host. All methods must be called on the group's thread.
 */
@ProviderType
@Provisional
public interface DurableContext extends ProtocolContext {

    /**
     * Appends a record to this protocol's log on disk. Must not be called before the first call of
     * {@link DurableProtocol#checkpoint}. The record is stable once the host has confirmed a later {@link #sync}. Until
     * then, a crash may lose the record, together with all later records.
     *
     * @param record from 1 byte to {@link #FRAME_LIMIT_BYTES}; the caller can reuse the frame when this method returns
     */
    void store(Frame record);

    /**
     * Asks the host to make all records stored so far stable (fsync). Several calls may share one write to the disk.
     *
     * @return an increasing token. {@link DurableProtocol#stored} is later called with this token or a greater one
     */
    long sync();

    /**
     * Reports the voters of a durable group. The protocol calls this method when this member first learns the voters,
     * and then at the log position of each change of the voters.
     */
    void voters(VoterSet voters);

    /**
     * Reports that the entries that are delivered from now on were ordered in another term. Within an epoch, a term and
     * an index must identify an entry and all entries before it. The host compares terms and indexes to find logs that
     * have diverged, for example because disks were copied.
     */
    void termBegins(long term);

    /**
     * Reports that this node lacks entries that the given member has already compacted. The host then fetches a
     * snapshot from that member; see {@link DurableProtocol#snapshotRecord}. Repeat the call for as long as the entries
     * are missing.
     */
    void needsSnapshot(MemberId from);

    /**
     * Reports an undelivered atomic block that is being overwritten by entries from a leader's log. The block may have
     * been acknowledged if another disk has lost data, so the host saves the block before it writes any record that is
     * {@linkplain #store stored} after this call.
     *
     * @param block valid only during the call
     * @param firstIndex the index that its first entry had
     */
    void overwritten(Block block, long firstIndex);
}
