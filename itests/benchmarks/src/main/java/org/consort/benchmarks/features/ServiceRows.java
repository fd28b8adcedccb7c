package org.consort.benchmarks.features;

import java.util.List;
import java.util.stream.IntStream;
import org.consort.Outcome;
import org.consort.benchmarks.EndpointCalls;
import org.consort.processes.Await;
import org.consort.service.ServiceBuilder;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;

/** Replicated services, and endpoints. */
final class ServiceRows {

    private static final int ENDPOINT_THREADS = 16;

    private final String algorithm;

    private ServiceRows(String algorithm) {
        this.algorithm = algorithm;
    }

    static void addTo(RowList rows) {
        new ServiceRows(ServiceSpec.ACTIVE).add("service.active", rows);
        new ServiceRows(ServiceSpec.HOT_STANDBY).add("service.standby", rows);
        Side endpoint = Side.consort(trial -> write(endpoint(trial), trial.size()));
        rows.manyAndOne(
                "service.endpoint", Input.bytes(rows.sizes().smallBytes()), endpoint, RpcPeer.toOne(rows.stack()));
        rows.one(
                "service.endpoint", Input.bytes(rows.sizes().largeBytes() / 10), endpoint, RpcPeer.toOne(rows.stack()));
    }

    private void add(String feature, RowList rows) {
        Sizes sizes = rows.sizes();
        Stack stack = rows.stack();
        int small = sizes.smallBytes();
        Side write = Side.consort(trial -> write(replicate(trial, 0), trial.size()));
        Side raft = RaftPeer.command(stack);
        rows.manyAndOne(feature, Input.touched("write %d B", small), write, raft);
        rows.manyAndOne(feature, Input.touched("write %d B with an ID", small), Side.consort(this::writeWithId), raft);
        rows.manyAndOne(feature, Input.fixed("read-only"), Side.consort(this::read), RpcPeer.toOne(stack));
        rows.one(
                feature,
                Input.touched("write %d B", sizes.largeBytes() / 10),
                write,
                RpcPeer.toAll(stack, 1, Data::bytes));
        rows.one(
                feature,
                Input.touched("write %d records", sizes.batch()).nearLimit(),
                Side.consort(this::writeRecords),
                RpcPeer.toAll(stack, 1, ServiceRows::items));
        Side besideState = Side.consort(trial -> write(replicate(trial, trial.size()), small));
        String text = "write " + small + " B, state of %d B";
        if (algorithm.equals(ServiceSpec.ACTIVE)) {
            rows.one(feature, Input.untouched(text, sizes.largeBytes()), besideState, raft.withSize(small));
            rows.many(feature, Input.untouched(text, sizes.regionBytes()), besideState, raft.withSize(small));
        } else {
            // The standby replicas receive the whole state, because the service is not Incremental.
            rows.one(feature, Input.touched(text, sizes.largeBytes()), besideState, raft.withSize(small));
        }
    }

    /** Returns proxies of a new service that has a replica at every member. */
    private Members<Tally> replicate(Trial trial, int stateBytes) throws Exception {
        Members<Services> members = ConsortGroup.model(trial, Services.class);
        String name = trial.newName();
        // The removal is refused until the group knows that the replicas are closed.
        trial.closeLater(() -> Await.until(
                "the removal of " + name,
                () -> !members.first().list().containsKey(name)
                        || Outcome.of(members.first().remove(name)).join().isDone()));
        for (Services services : members.all()) {
            ServiceBuilder<Tally> replica = services.replicate(Tally.class, name, new PlainTally(stateBytes))
                    .release("1");
            trial.closeLater(algorithm.equals(ServiceSpec.ACTIVE) ? replica.active() : replica.hotStandby());
            services.ready(name).join();
        }
        return members.map(services -> services.proxy(Tally.class, name));
    }

    /** Returns proxies of a new endpoint at the first member. Only the other members have one, so calls are remote. */
    private static Members<Tally> endpoint(Trial trial) throws Exception {
        Members<Services> members = ConsortGroup.model(trial, Services.class);
        String name = ServiceSpec.ENDPOINT_PREFIX + trial.newName();
        trial.closeLater(members.first()
                .register(
                        EndpointCalls.endpoint(Tally.class, name, new PlainTally(0), trial.threads(ENDPOINT_THREADS))));
        members.first().ready(name).join();
        return new Members<>(members.all().subList(1, members.size()))
                .map(services -> services.proxy(Tally.class, name));
    }

    private static Operation write(Members<Tally> proxies, int bytes) {
        byte[] argument = Data.bytes(bytes);
        return (caller, round) -> proxies.at(caller).add(argument);
    }

    private Operation writeWithId(Trial trial) throws Exception {
        Members<Tally> proxies = replicate(trial, 0);
        byte[] argument = Data.bytes(trial.size());
        return (caller, round) ->
                Services.withId(proxies.at(caller), caller + "-" + round).add(argument);
    }

    private Operation read(Trial trial) throws Exception {
        Members<Tally> proxies = replicate(trial, 0);
        return (caller, round) -> proxies.at(caller).count();
    }

    private Operation writeRecords(Trial trial) throws Exception {
        Members<Tally> proxies = replicate(trial, 0);
        List<Tally.Item> items = items(trial.size());
        return (caller, round) -> proxies.at(caller).addAll(items);
    }

    private static List<Tally.Item> items(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Tally.Item(i, "item-" + i, i, i))
                .toList();
    }
}
