package org.consort.services.machine;

import java.nio.charset.StandardCharsets;
import org.consort.spi.replication.ServiceCall;

/** Limits that must be the same at every member. */
final class Limits {

    /** Maximum number of services in a group. */
    static final int SERVICES = 1 << 14;

    /** Maximum length of any name, in bytes. */
    static final int NAME_BYTES = 1 << 10;

    /** Maximum length of the reason for a failure, in characters. */
    static final int REASON_CHARS = 1000;

    /** Maximum number of interfaces of a service. */
    static final int INTERFACES = 16;

    /** Maximum number of members that replicate a service. */
    static final int REPLICAS = 1 << 12;

    /** Maximum number of components, constants and subtypes in the arguments and results of a service. */
    static final int COMPONENTS = 1 << 16;

    /** Maximum number of calls whose result the replicas have not agreed on yet. */
    static final int UNCONFIRMED_CALLS = 1 << 12;

    /** Maximum total size in bytes of the calls whose result the replicas have not agreed on yet. */
    static final int UNCONFIRMED_BYTES = 16 << 20;

    /** Maximum total size in bytes of the calls that wait at one node for a busy service or endpoint. */
    static final long WAITING_BYTES = 2L * UNCONFIRMED_BYTES;

    /** How much more than its request a waiting call counts, so that a limit of bytes also limits their number. */
    static final long CALL_BYTES = UNCONFIRMED_BYTES / UNCONFIRMED_CALLS;

    /**
     * Maximum size of a chunk of a checkpoint. Each chunk is one log entry, and is small enough that the host does not
     * have to split it.
     */
    static final int CHUNK_BYTES = 120 << 10;

    /** Maximum size of a replication algorithm's state. */
    static final int REPLICATION_BYTES = 64 << 20;

    /** Maximum size of a request before it gets its {@link Stamp}. */
    static final int REQUEST_BYTES = ServiceCall.MAX_REQUEST_BYTES - Stamp.BYTES;

    /** Maximum size of an encoded result. */
    static final int RESULT_BYTES = 2 * ServiceCall.MAX_RESULT_BYTES;

    private Limits() {}

    /** Shortens the reason for a failure, so that it fits into an entry. */
    static String shorten(String reason) {
        return wellFormed(reason.length() > REASON_CHARS ? reason.substring(0, REASON_CHARS) + " ..." : reason);
    }

    /** Replaces unpaired surrogates, which an entry can't contain. */
    static String wellFormed(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
