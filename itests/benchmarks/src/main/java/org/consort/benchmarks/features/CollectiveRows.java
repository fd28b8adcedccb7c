package org.consort.benchmarks.features;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;

/** Collective operations. One thread starts the operation at all members, and then waits for them. */
final class CollectiveRows {

    private CollectiveRows() {}

    static void addTo(RowList rows) {
        int large = rows.sizes().largeBytes();
        add(rows, "barrier", Input.fixed("all members"), (member, data) -> member.barrier());
        for (int bytes : List.of(Double.BYTES, 8192, large)) {
            add(rows, "allReduce", Input.bytes(bytes), (member, data) -> member.allReduce(data, Reduction.SUM));
        }
        for (int bytes : List.of(Double.BYTES, large)) {
            add(
                    rows,
                    "broadcast",
                    Input.bytes(bytes),
                    (member, data) -> member.broadcast(member.rank() == 0 ? data : new double[0], 0));
            add(rows, "allGather", Input.bytes(bytes), Communicator::allGather);
        }
    }

    private static void add(
            RowList rows,
            String name,
            Input input,
            BiFunction<Communicator, double[], CompletableFuture<?>> operation) {
        Side consort = Side.consort(trial -> {
            Members<Communicator> world = world(trial);
            double[] data = new Random(1).doubles(trial.size() / Double.BYTES).toArray();
            return (caller, round) -> world.awaitAll(member -> operation.apply(member, data));
        });
        rows.one("collective." + name, input, consort, OpenMpiPeer.collective(name));
    }

    /** Returns a new communicator that has a rank at every member. */
    static Members<Communicator> world(Trial trial) throws Exception {
        Members<Collectives> members = ConsortGroup.model(trial, Collectives.class);
        String name = trial.newName();
        Members<Communicator> world = members.map(member -> member.join(name, members.size(), FailureMode.ABORT))
                .map(CompletableFuture::join);
        world.all().forEach(trial::closeLater);
        return world;
    }
}
