package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How far an object has executed its service's calls, so that it can continue after a rejoin, recovery or update.
 * Confined to the object's executor.
 */
final class ExecutedCalls {

    private static final int RESULT_BYTES = 4 << 20;

    private final Map<Long, ByteBuffer> results;
    private final AtomicLong resultBytes;
    private final AtomicLong index;
    private final AtomicLong history;

    ExecutedCalls(ObjectProgress progress) {
        results = progress.field("results", new LinkedHashMap<>());
        resultBytes = progress.field("resultBytes", new AtomicLong());
        index = progress.field("index", new AtomicLong());
        history = progress.field("history", new AtomicLong());
    }

    void add(ServiceOperation call, ByteBuffer result) {
        index.set(call.index());
        history.set(call.history());
        results.put(call.index(), result.duplicate());
        resultBytes.addAndGet(result.remaining());
        while (resultBytes.get() > RESULT_BYTES || results.size() > Limits.CHECKPOINT_OPERATIONS) {
            Iterator<ByteBuffer> oldest = results.values().iterator();
            resultBytes.addAndGet(-oldest.next().remaining());
            oldest.remove();
        }
    }

    /** The object's state is no longer the one after its last call. */
    void clear() {
        index.set(0);
        results.clear();
        resultBytes.set(0);
    }

    /** Whether the object's state is the one after this operation. */
    boolean endWith(ServiceOperation operation) {
        return operation.index() == index.get() && operation.history() == history.get();
    }

    boolean isEmpty() {
        return index.get() == 0;
    }

    boolean include(ServiceOperation operation) {
        return operation.index() <= index.get();
    }

    /** Only the last results are kept. */
    Optional<ByteBuffer> result(ServiceOperation call) {
        return Optional.ofNullable(results.get(call.index()));
    }
}
