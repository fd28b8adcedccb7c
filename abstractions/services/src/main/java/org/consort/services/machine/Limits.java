package org.consort.services.machine;

import org.consort.service.Replicated;
import org.consort.spi.replication.ServiceCall;

/** Limits that must be the same at every member. */
final class Limits {

    /** Maximum number of services in a group. */
    static final int SERVICES = 1 << 14;

    /** Maximum length of any name, in bytes. */
    static final int NAME_BYTES = 1 << 10;

    /** Maximum number of interfaces of a service. */
    static final int INTERFACES = 16;

    /** Maximum number of members that replicate a service. */
    static final int REPLICAS = 1 << 12;

    /** Maximum size of a service's state. */
    static final int STATE_BYTES = Replicated.MAX_STATE_BYTES;

    /**
     * Maximum number of operations since the last checkpoint. A member that exceeds it drops the state and fetches it
     * again.
     */
    static final int OPERATIONS = 1 << 15;

    /** The same limit in bytes, without the checkpoint. */
    static final int OPERATION_BYTES = 48 << 20;

    /**
     * Maximum number of operations in a saved state. After a restart, a member can have more than {@link #OPERATIONS}
     * from its log.
     */
    static final int SAVED_OPERATIONS = 1 << 24;

    /** The same limit in bytes. */
    static final long SAVED_OPERATION_BYTES = 1L << 30;

    /** Number of operations since the last checkpoint after which the next one is taken. */
    static final int CHECKPOINT_OPERATIONS = 1 << 12;

    /** The same threshold in bytes; or the size of the last checkpoint, if that is larger. */
    static final int CHECKPOINT_BYTES = 1 << 20;

    /** Maximum size of a chunk of a state that is being fetched. Each chunk is one log entry. */
    static final int CHUNK_BYTES = 1 << 17;

    /** Maximum size of a replication algorithm's state. */
    static final int REPLICATION_BYTES = 64 << 20;

    /** Maximum size of an encoded result. */
    static final int RESULT_BYTES = 2 * ServiceCall.MAX_RESULT_BYTES;

    private Limits() {}
}
