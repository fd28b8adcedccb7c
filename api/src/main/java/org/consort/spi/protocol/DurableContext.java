package org.consort.spi.protocol;

import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.spi.Frame;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The context of a {@link DurableProtocol}, with its disk. Implemented by the host. Calls are on the group's thread.
 */
@ProviderType
@Provisional
public interface DurableContext extends ProtocolContext {

    /**
     * Appends a record to this protocol's records on disk. Not before the first call of
     * {@link DurableProtocol#checkpoint}. The record is stable when a later {@link #sync} is answered. Before that, a
     * crash may lose it, together with all later records.
     *
     * @param record the caller can reuse it when this returns; from 1 byte to {@link #FRAME_LIMIT_BYTES}
     */
    void store(Frame record);

    /**
     * Makes all records stable. Several calls may share one write to the disk.
     *
     * @return an increasing token. {@link DurableProtocol#stored} is later called with this token or a greater one
     */
    long sync();

    /**
     * Reports the fixed voters of a durable group: when this member first knows them, and then at the place of each
     * change in the log.
     */
    void voters(VoterSet voters);

    /**
     * Reports that the entries that are delivered from now on were ordered in another term. Within an epoch, a term and
     * an index must identify an entry and all before it. The host compares them to find logs that have diverged, for
     * example because disks were copied.
     */
    void termBegins(long term);

    /**
     * Reports that this node lacks entries that another one has compacted. The host fetches a snapshot from there, see
     * {@link DurableProtocol#snapshotRecord}. Repeat the call for as long as that is so.
     */
    void needsSnapshot(MemberId from);

    /**
     * Reports an undelivered atomic block that a leader's log replaces. It may have been acknowledged if another disk
     * has lost data, so the host saves it before any record that is {@linkplain #store stored} after this call.
     *
     * @param block borrowed
     * @param firstIndex the index that its first entry had
     */
    void overwritten(Block block, long firstIndex);
}
