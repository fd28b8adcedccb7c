package org.consort.memory.machine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Reply;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.RegionInfo;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionView;
import org.consort.memory.RegionWatch;
import org.consort.memory.ReleasedWrites;

/** The object that users hold while versions of the model are replaced, like the host's proxy. */
final class TestProxy implements Memory {

    private Memory to;

    TestProxy(Memory to) {
        this.to = to;
    }

    void to(Memory next) {
        to = next;
    }

    @Override
    public CompletableFuture<Reply<Long>> create(String region, long sizeBytes) {
        return to.create(region, sizeBytes);
    }

    @Override
    public CompletableFuture<Reply<Long>> drop(String region) {
        return to.drop(region);
    }

    @Override
    public Map<String, RegionInfo> regions() {
        return to.regions();
    }

    @Override
    public CompletableFuture<Reply<BarrierResult>> awaitBarrier(String name, int parties) {
        return to.awaitBarrier(name, parties);
    }

    @Override
    public CompletableFuture<Reply<Long>> leaveBarrier(String barrier) {
        return to.leaveBarrier(barrier);
    }

    @Override
    public Registration watch(RegionWatch watch, RegionListener listener) {
        return to.watch(watch, listener);
    }

    @Override
    public CompletableFuture<Reply<Receipt>> latest() {
        return to.latest();
    }

    @Override
    public Receipt position() {
        return to.position();
    }

    @Override
    public Map<String, String> statistics() {
        return to.statistics();
    }

    @Override
    public Optional<RegionView> area(String region) {
        return to.area(region);
    }

    @Override
    public CompletableFuture<Reply<Long>> publish(ReleasedWrites publication) {
        return to.publish(publication);
    }
}
