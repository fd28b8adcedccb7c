package org.consort.spi.memory;

import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** The content of one log entry of a session: its writes, and optionally an atomic operation after them. */
@ProviderType
public interface ReleasedWrites {

    /** The outcome of the log entry that contains these writes. */
    enum Fate {
        /** The outcome is not known yet. */
        OPEN,
        /** The log entry has been applied to this member's replica. */
        APPLIED,
        /** The entry has had no effect and never will. The session keeps its writes. */
        RETURNED,
        /** The entry may be in the log, or may still be added to it. The session does not publish the writes again. */
        UNKNOWN
    }

    /** Returns the writes, sorted by region and offset. */
    List<WrittenRange> runs();

    /** Returns the atomic operation that follows the writes. */
    Optional<AtomicOperation> atomic();

    /** Sets the outcome. For an applied entry, call this on the group's thread before the next entry is applied. */
    void settle(Fate outcome);
}
