package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** How far an object has executed its service's calls, so that it can continue after a rejoin or a recovery. Confined to the object's executor. */
final class ExecutedCalls {

    private static final int RESULT_BYTES = 4 << 20;

    private final Map<Long, ByteBuffer> results = new LinkedHashMap<>();
    private int resultBytes;
    private long index;
    private long history;

    void add(ServiceOperation call, ByteBuffer result) {
        index = call.index();
        history = call.history();
        results.put(index, result.duplicate());
        resultBytes += result.remaining();
        while (resultBytes > RESULT_BYTES || results.size() > Limits.CHECKPOINT_OPERATIONS) {
            Iterator<ByteBuffer> oldest = results.values().iterator();
            resultBytes -= oldest.next().remaining();
            oldest.remove();
        }
    }

    /** The object's state is no longer the one after its last call. */
    void clear() {
        index = 0;
        results.clear();
        resultBytes = 0;
    }

    /** Whether the object's state is the one after this operation. */
    boolean endWith(ServiceOperation operation) {
        return operation.index() == index && operation.history() == history;
    }

    boolean isEmpty() {
        return index == 0;
    }

    boolean include(ServiceOperation operation) {
        return operation.index() <= index;
    }

    /** Only the last results are kept. */
    Optional<ByteBuffer> result(ServiceOperation call) {
        return Optional.ofNullable(results.get(call.index()));
    }
}
