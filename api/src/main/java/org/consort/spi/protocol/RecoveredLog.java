package org.consort.spi.protocol;

/**
 * The log of a {@linkplain Protocol#resume resumed} protocol. It lets the host catch up a voter whose log ends before the others' logs begin, as
 * InstallSnapshot does (Ongaro 2014, §5.1). Only committed state is copied, so this needs neither a leader nor a quorum. Group's thread.
 */
public interface RecoveredLog {

    /** Identifies an entry within an epoch. */
    record EntryId(long term, long position) {}

    /** The last entry that this member can no longer send. It is committed. */
    EntryId base();

    /** Whether this log reaches a committed entry. If not, a snapshot at or after that entry may replace the log. */
    boolean reaches(EntryId committed);

    /** The first {@linkplain Protocol#recovered record} for another member, which continues from a snapshot of what is delivered here. */
    byte[] checkpointRecord();

    /** The record that follows another member's {@link #checkpointRecord} of the same epoch. It keeps this member's term and vote. */
    byte[] voteRecord();
}
