package org.consort.spi.memory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.NotExecutedException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The low-level operations of the shared memory model on which a {@code Session} is built. Every
 * {@link org.consort.memory.Memory} also implements this interface. Thread-safe.
 */
@ProviderType
public interface MemoryBackend {

    /**
     * Returns this member's replica of a region, or empty if the region does not exist here.
     *
     * @throws NotExecutedException before this node has joined, while the model's bundle is being updated, or while
     *     this node receives the group's state and has freed its old state to make room
     */
    Optional<RegionView> regionView(String region);

    /**
     * Submits the writes of a session, and the atomic operation after them if there is one, as one log entry. If the
     * entry is submitted, the writes are {@linkplain ReleasedWrites#settle settled} before the future completes. Writes
     * that were returned may be published again.
     *
     * @return the bits of the number before the atomic operation, or 0 if there is no such operation
     */
    CompletableFuture<Long> publish(ReleasedWrites writes);

    /**
     * Like {@link org.consort.memory.Memory#awaitBarrier}, and with the same result, but does not report a departure
     * that the party has acknowledged.
     */
    CompletableFuture<?> awaitBarrier(String name, int parties, BarrierParty party);

    /**
     * Creates a future that belongs to this memory's group; see
     * {@link org.consort.spi.model.StateMachineContext#future}.
     */
    CompletableFuture<?> future();
}
