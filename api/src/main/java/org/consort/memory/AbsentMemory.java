package org.consort.memory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Reply;
import org.consort.ReplyException;

/**
 * Stands in for {@link Memory} while its bundle is being updated: rejects requests, and shows the last known regions. Reads
 * of the replica throw.
 *
 * @param refusal the answer to every request
 * @param regions when the old version stopped
 * @param statistics when the old version stopped
 * @param position when the old version stopped
 */
public record AbsentMemory(
        Outcome.Rejected refusal, Map<String, RegionInfo> regions, Map<String, String> statistics, Receipt position)
        implements Memory {

    /** Copies the maps. */
    public AbsentMemory {
        regions = Map.copyOf(regions);
        statistics = Map.copyOf(statistics);
    }

    @Override
    public CompletableFuture<Reply<Long>> create(String region, long sizeBytes) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> drop(String region) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<BarrierResult>> awaitBarrier(String name, int parties) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> leaveBarrier(String barrier) {
        return rejected();
    }

    @Override
    public Registration watch(RegionWatch watch, RegionListener listener) {
        throw absent();
    }

    @Override
    public CompletableFuture<Reply<Receipt>> latest() {
        return rejected();
    }

    @Override
    public Optional<RegionView> area(String region) {
        throw absent();
    }

    @Override
    public CompletableFuture<Reply<Long>> publish(ReleasedWrites publication) {
        publication.settle(ReleasedWrites.Fate.RETURNED);
        return rejected();
    }

    private ReplyException absent() {
        return new ReplyException(new Reply.Rejected<>(refusal));
    }

    private <T> CompletableFuture<Reply<T>> rejected() {
        return CompletableFuture.completedFuture(new Reply.Rejected<>(refusal));
    }
}
