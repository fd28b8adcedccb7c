package org.consort.equilibrium.machine;

import org.consort.equilibrium.MaxMap;

/** Limits of the replicated state. They must be the same at every member, so they can't be configured. */
final class Limits {

    /** Maximum number of agreements. */
    static final int AGREEMENTS = 1024;

    /** Maximum length of a name in a joined value, in characters. */
    static final int MARK_CHARACTERS = 256;

    /** Maximum number of members in a table of numbers. */
    static final int ROWS = 4096;

    /**
     * Maximum size of a held value. A joined value can exceed the limit for proposals if that many members propose at
     * once.
     */
    static final int EVIDENCE_BYTES = 64 * MaxMap.MAX_VALUE_BYTES;

    /** Maximum size of a log entry or a message: a held value and a header. */
    static final int ENTRY_BYTES = EVIDENCE_BYTES + 1024;

    /**
     * Maximum size of one agreement in a snapshot: the settled, the frozen, the shown and the held value, and the
     * reports.
     */
    static final int SAVED_BYTES = 6 * EVIDENCE_BYTES;

    private Limits() {}
}
