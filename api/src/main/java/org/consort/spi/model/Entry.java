package org.consort.spi.model;

import java.nio.ByteBuffer;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A log entry, or a message outside the log, as it is passed to a state machine. The object is valid only during the
 * call, because the host reuses the same object for all entries.
 */
@ProviderType
public interface Entry {

    /**
     * Returns the entry's index in the log. For a message outside the log, returns the index of the last delivered
     * entry.
     */
    long index();

    /** Returns the epoch in which this entry was ordered. */
    long epoch();

    /** Returns the member that submitted this entry. */
    MemberId sender();

    /** Returns the ordinal that the group gave the sender when it joined. This is not the sender's rank in the view. */
    int ordinal();

    /** Returns true if this member submitted the entry. */
    boolean isLocal();

    /** The memory that contains the payload. Retain it to keep the payload without copying. */
    Slab slab();

    /** Offset of the payload in the slab. */
    int offset();

    /** Length of the payload. */
    int length();

    /**
     * A read-only view of the payload with its own position. It is big-endian, and valid only during the call. Each
     * call allocates a buffer.
     */
    ByteBuffer payload();
}
