package org.consort.benchmarks.features;

import com.hazelcast.collection.IQueue;
import com.hazelcast.core.HazelcastInstance;
import java.util.Collections;
import org.consort.objects.WorkQueue;

/** Work queues. Each item is taken at another member than the one that added it. */
final class QueueRows {

    /** A queue has no bulk operation, so many threads add its backlog. */
    private static final int FILLING_THREADS = 50;

    private final byte[] item;

    private QueueRows(int itemBytes) {
        item = Data.bytes(itemBytes);
    }

    static void addTo(RowList rows) {
        QueueRows queues = new QueueRows(rows.sizes().smallBytes());
        Input backlog = Input.untouched("backlog of %d", rows.sizes().rows() / 5);
        Side consort = Side.consort(queues::addAndTake);
        Side hazelcast = Side.of("Hazelcast IQueue (no acknowledgement)", queues::addAndTakeAtHazelcast);
        rows.manyAndOne("queue.add+take+ack", Input.fixed("no backlog"), consort, hazelcast);
        rows.one("queue.add+take+ack", backlog, consort, hazelcast);
        rows.manyAndOne(
                "queue.size",
                backlog,
                Side.consort(queues::size),
                Side.of("Hazelcast IQueue", queues::sizeAtHazelcast));
    }

    private Members<WorkQueue<byte[]>> queue(Trial trial) throws Exception {
        Members<WorkQueue<byte[]>> queues =
                ConsortGroup.object(trial, (group, name) -> WorkQueue.of(group, name, byte[].class));
        trial.closeLater(queues.first()::delete);
        trial.inParallel(FILLING_THREADS, trial.size(), number -> queues.first().add(item));
        return queues;
    }

    private Members<IQueue<byte[]>> hazelcastQueue(Trial trial) throws Exception {
        Members<IQueue<byte[]>> queues = HazelcastPeer.object(trial, HazelcastInstance::getQueue);
        queues.first().addAll(Collections.nCopies(trial.size(), item));
        return queues;
    }

    private Operation addAndTake(Trial trial) throws Exception {
        Members<WorkQueue<byte[]>> queues = queue(trial);
        return (caller, round) -> {
            queues.at(caller).add(item);
            queues.at(caller + 1).take().ack();
        };
    }

    private Operation addAndTakeAtHazelcast(Trial trial) throws Exception {
        Members<IQueue<byte[]>> queues = hazelcastQueue(trial);
        return (caller, round) -> {
            queues.at(caller).put(item);
            queues.at(caller + 1).take();
        };
    }

    private Operation size(Trial trial) throws Exception {
        Members<WorkQueue<byte[]>> queues = queue(trial);
        return (caller, round) -> trial.consume(queues.at(caller).size());
    }

    /** Asks at all members in turn, because one of them owns the queue and needs no message. */
    private Operation sizeAtHazelcast(Trial trial) throws Exception {
        Members<IQueue<byte[]>> queues = hazelcastQueue(trial);
        return (caller, round) -> trial.consume(queues.at(round % queues.size()).size());
    }
}
