package org.consort.equilibrium.machine;

import org.consort.equilibrium.MaxMap;

/** Limits of the replicated state. They must be the same at every member, so they can't be configured. */
final class Limits {

    /** Maximum number of agreements. */
    static final int AGREEMENTS = 1024;

    /** Maximum length of a key in a {@code MaxMap} value, in characters. */
    static final int MARK_CHARACTERS = 256;

    /** The maximum number of rows in a table that has one row per member, such as a {@code NumberTable}. */
    static final int ROWS = 4096;

    /**
     * Maximum size of the value that a member holds. It allows for up to 64 members proposing at the same time, whose
     * joined value can exceed the limit for a single proposal.
     */
    static final int EVIDENCE_BYTES = 64 * MaxMap.MAX_VALUE_BYTES;

    /** Maximum size of a log entry or a message: a held value and a header. */
    static final int ENTRY_BYTES = EVIDENCE_BYTES + 1024;

    /**
     * Maximum size of one agreement in a snapshot, which contains the settled, the frozen, the reported and the locally
     * held value, as well as the members' reports.
     */
    static final int SAVED_BYTES = 6 * EVIDENCE_BYTES;

    private Limits() {}
}
