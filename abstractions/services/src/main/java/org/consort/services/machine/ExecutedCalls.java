package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How far an object has executed its service's calls, so that it can continue after a rejoin, recovery or update.
 * Confined to the object's executor, except for {@link #isAt} and {@link #index}.
 */
final class ExecutedCalls {

    private static final int RESULT_BYTES = 4 << 20;

    private final Map<Long, ByteBuffer> results;

    /** For the last calls, the digests before and after each call. */
    private final Map<Long, long[]> digests;

    private final AtomicLong resultBytes;
    private final AtomicLong index;
    private final AtomicLong history;
    private final AtomicLong digest;

    ExecutedCalls(ObjectProgress progress) {
        results = progress.field("results", new LinkedHashMap<>());
        digests = progress.field("digests", new LinkedHashMap<>());
        resultBytes = progress.field("resultBytes", new AtomicLong());
        index = progress.field("index", new AtomicLong());
        history = progress.field("history", new AtomicLong());
        digest = progress.field("digest", new AtomicLong());
    }

    /** The digest that the object's results have after one more result with this hash. */
    long digestWith(long resultHash) {
        return ServiceOperation.mix(digest.get() + 1) ^ resultHash;
    }

    void add(ServiceOperation call, ByteBuffer result, long nextDigest) {
        index.set(call.index());
        history.set(call.history());
        digests.put(call.index(), new long[] {digest.getAndSet(nextDigest), nextDigest});
        if (digests.size() > Limits.UNCONFIRMED_CALLS) {
            digests.remove(digests.keySet().iterator().next());
        }
        results.put(call.index(), result.duplicate());
        resultBytes.addAndGet(result.remaining());
        while (resultBytes.get() > RESULT_BYTES || results.size() > Limits.UNCONFIRMED_CALLS) {
            Iterator<ByteBuffer> oldest = results.values().iterator();
            resultBytes.addAndGet(-oldest.next().remaining());
            oldest.remove();
        }
    }

    /** The object's state is no longer the state after its last call. */
    void clear() {
        index.set(0);
        results.clear();
        digests.clear();
        resultBytes.set(0);
    }

    /** The object has loaded this checkpoint. */
    void startAt(Checkpoint checkpoint) {
        history.set(checkpoint.history());
        digest.set(checkpoint.digest());
        index.set(checkpoint.through());
    }

    /**
     * Whether the object has the state of the checkpoint, or the state after one of these later calls. On another
     * thread than the object's executor, the answer may be out of date.
     */
    boolean isAt(Checkpoint checkpoint, List<ServiceOperation> operations) {
        long ownHistory = history.get();
        long ownDigest = digest.get();
        return index.get() > 0
                && (ownHistory == checkpoint.history() && ownDigest == checkpoint.digest()
                        || operations.stream()
                                .anyMatch(each -> each.history() == ownHistory && !each.contradicts(ownDigest)));
    }

    /** The index of the last call or checkpoint; 0 if the object's state is unknown. */
    long index() {
        return index.get();
    }

    boolean include(ServiceOperation operation) {
        return operation.index() <= index.get();
    }

    /** Only the last results are kept. */
    Optional<ByteBuffer> result(ServiceOperation call) {
        return Optional.ofNullable(results.get(call.index()));
    }

    /** Empty only for a call that is so old that it must be confirmed. */
    Optional<Vote> vote(ServiceOperation call) {
        return Optional.ofNullable(digests.get(call.index())).map(pair -> new Vote(call.index(), pair[0], pair[1]));
    }
}
