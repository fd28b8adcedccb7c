package org.consort.memory.machine;

import org.consort.memory.RegionInfo;
import org.consort.memory.Session;

/** Limits of the replicated state machine. They must be the same at every member, so they are not configurable. */
final class Limits {

    /** Maximum number of regions. */
    static final int REGIONS = 1024;

    /** The upper limit on the total size of all regions, which applies regardless of the configuration. */
    static final long ALL_BYTES = RegionInfo.MAX_SIZE_BYTES;

    /** Maximum size of a log entry, which is twice the maximum size of a session's write set. */
    static final int ENTRY_BYTES = 2 * Session.MAX_WRITE_SET_BYTES;

    /** Maximum number of parties that wait at barriers. */
    static final int ARRIVALS = 1 << 14;

    private Limits() {}
}
