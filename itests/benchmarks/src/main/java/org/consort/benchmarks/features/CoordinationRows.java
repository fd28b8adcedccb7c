package org.consort.benchmarks.features;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.flakeidgen.FlakeIdGenerator;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.objects.DistributedCountDownLatch;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedReadWriteLock;
import org.consort.objects.DistributedSemaphore;
import org.consort.objects.HeldLock;
import org.consort.objects.IdGenerator;

/** Counters, IDs, locks, semaphores and latches. Hazelcast's open edition lacks most of them. */
final class CoordinationRows {

    private CoordinationRows() {}

    static void addTo(RowList rows) {
        Side command = RaftPeer.command(rows.stack()).withSize(Data.TINY_BYTES);
        Side twoMessages = ConsortGroup.tinyMessages(2);
        rows.manyAndOne(
                "counter.increment", Input.fixed("one counter"), Side.consort(CoordinationRows::increment), command);
        rows.manyAndOne(
                "ids.next",
                Input.fixed("one generator"),
                Side.consort(CoordinationRows::nextId),
                Side.of("Hazelcast FlakeIdGenerator", CoordinationRows::nextFlakeId));
        rows.manyAndOne("lock+unlock", Input.fixed("one lock"), lock(DistributedLock::of), HazelcastPeer.lock(true));
        rows.many(
                "lock+unlock",
                Input.fixed("own locks"),
                Side.consort(CoordinationRows::ownLocks),
                HazelcastPeer.lock(false));
        rows.many(
                "lockAsync+releaseAsync",
                Input.fixed("own locks"),
                Side.consort(CoordinationRows::ownAsyncLocks),
                HazelcastPeer.lock(false));
        rows.manyAndOne(
                "lock+unlock",
                Input.fixed("one read lock"),
                lock((group, name) -> DistributedReadWriteLock.of(group, name).readLock()),
                twoMessages);
        Side semaphore = Side.consort(CoordinationRows::acquireAndRelease);
        rows.manyAndOne("semaphore.acquire+release", Input.untouched("%d permits", 8), semaphore, twoMessages);
        rows.many(
                "semaphore.acquire+release",
                Input.untouched("%d permits", rows.sizes().batch()),
                semaphore,
                twoMessages);
        rows.manyAndOne(
                "latch.countDown", Input.fixed("one latch"), Side.consort(CoordinationRows::countDown), command);
    }

    private static Operation increment(Trial trial) throws Exception {
        Members<DistributedCounter> counters = ConsortGroup.object(trial, DistributedCounter::of);
        return (caller, round) -> counters.at(caller).incrementAndGet();
    }

    private static Operation nextId(Trial trial) throws Exception {
        Members<IdGenerator> generators = ConsortGroup.object(trial, IdGenerator::of);
        return (caller, round) -> generators.at(caller).next();
    }

    private static Operation nextFlakeId(Trial trial) throws Exception {
        Members<FlakeIdGenerator> generators = HazelcastPeer.object(trial, HazelcastInstance::getFlakeIdGenerator);
        return (caller, round) -> generators.at(caller).newId();
    }

    private static Side lock(BiFunction<Group, String, Lock> factory) {
        return Side.consort(trial -> {
            Members<Lock> locks = ConsortGroup.object(trial, factory);
            return (caller, round) -> lockAndUnlock(locks.at(caller));
        });
    }

    private static List<DistributedLock> lockOfEachCaller(Trial trial) throws Exception {
        Members<Group> groups = ConsortGroup.of(trial);
        return IntStream.range(0, trial.callers())
                .mapToObj(caller -> DistributedLock.of(groups.at(caller), trial.newName()))
                .toList();
    }

    private static Operation ownLocks(Trial trial) throws Exception {
        List<DistributedLock> locks = lockOfEachCaller(trial);
        return (caller, round) -> lockAndUnlock(locks.get(caller));
    }

    private static Operation ownAsyncLocks(Trial trial) throws Exception {
        List<DistributedLock> locks = lockOfEachCaller(trial);
        return (caller, round) -> locks.get(caller)
                .lockAsync()
                .thenCompose(HeldLock::releaseAsync)
                .get();
    }

    private static void lockAndUnlock(Lock lock) {
        lock.lock();
        lock.unlock();
    }

    private static Operation acquireAndRelease(Trial trial) throws Exception {
        Members<DistributedSemaphore> semaphores =
                ConsortGroup.object(trial, (group, name) -> DistributedSemaphore.of(group, name, trial.size()));
        return (caller, round) -> semaphores.at(caller).acquire().close();
    }

    private static Operation countDown(Trial trial) throws Exception {
        Members<DistributedCountDownLatch> latches = ConsortGroup.object(
                trial, (group, name) -> DistributedCountDownLatch.of(group, name, Integer.MAX_VALUE));
        return (caller, round) -> latches.at(caller).countDown();
    }
}
