package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records how far an object has executed its service's calls, so that it can continue after a rejoin, recovery or
 * update. Confined to the object's executor, except for {@link #isAt} and {@link #index}.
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

    /** Returns the running digest of the object's results as it would be after one more result with this hash. */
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

    /** Forgets the executed calls, because the object's state no longer corresponds to its last call. */
    void clear() {
        index.set(0);
        results.clear();
        digests.clear();
        resultBytes.set(0);
    }

    /** Records that the object has loaded the given checkpoint. */
    void startAt(Checkpoint checkpoint) {
        history.set(checkpoint.history());
        digest.set(checkpoint.digest());
        index.set(checkpoint.through());
    }

    /**
     * Returns true if the object has the state of the checkpoint, or the state after one of the given later calls. On a
     * thread other than the object's executor, the answer may be out of date.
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

    /**
     * Returns the result of an executed call, or empty if it is no longer kept. Only the most recent results are kept.
     */
    Optional<ByteBuffer> result(ServiceOperation call) {
        return Optional.ofNullable(results.get(call.index()));
    }

    /**
     * Returns this object's vote on an executed call. It is empty only for a call that is so old that it must already
     * be confirmed.
     */
    Optional<Vote> vote(ServiceOperation call) {
        return Optional.ofNullable(digests.get(call.index())).map(pair -> new Vote(call.index(), pair[0], pair[1]));
    }
}
