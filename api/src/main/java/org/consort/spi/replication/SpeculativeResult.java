package org.consort.spi.replication;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of calls that an object has executed before their outcome is in the log.
 *
 * @param calls in the order in which they were executed; these may be only some calls of the attempt
 * @param results the result of each call
 * @param change the change of the object's state
 */
public record SpeculativeResult(List<ServiceCall> calls, List<ByteBuffer> results, StateChange change) {

    /** Copies the lists. */
    public SpeculativeResult {
        calls = List.copyOf(calls);
        results = List.copyOf(results);
    }
}
