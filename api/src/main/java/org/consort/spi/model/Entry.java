package org.consort.spi.model;

import java.nio.ByteBuffer;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.osgi.annotation.versioning.ProviderType;

/** A log entry or a message. Borrowed for the call: the same object is used for all entries. */
@ProviderType
public interface Entry {

    /** Index in the log; for a message outside the log, the last index delivered. */
    long index();

    /** The epoch that ordered it. */
    long epoch();

    /** The member that submitted it. */
    MemberId sender();

    /** The sender's ordinal in the group. */
    int ordinal();

    /** True at the member that submitted it. */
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
