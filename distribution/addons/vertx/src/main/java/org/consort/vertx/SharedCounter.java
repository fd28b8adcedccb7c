package org.consort.vertx;

import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;
import org.consort.objects.DistributedCounter;

/** A Vert.x counter. */
record SharedCounter(DistributedCounter counter, Locks locks) implements Counter {

    @Override
    public Future<Long> get() {
        return locks.read(counter::getAsync);
    }

    @Override
    public Future<Long> incrementAndGet() {
        return addAndGet(1);
    }

    @Override
    public Future<Long> getAndIncrement() {
        return getAndAdd(1);
    }

    @Override
    public Future<Long> decrementAndGet() {
        return addAndGet(-1);
    }

    @Override
    public Future<Long> addAndGet(long delta) {
        return locks.write(() -> counter.addAndGetAsync(delta));
    }

    @Override
    public Future<Long> getAndAdd(long delta) {
        return addAndGet(delta).map(sum -> sum - delta);
    }

    @Override
    public Future<Boolean> compareAndSet(long expected, long value) {
        return locks.write(() -> counter.compareAndSetAsync(expected, value));
    }
}
