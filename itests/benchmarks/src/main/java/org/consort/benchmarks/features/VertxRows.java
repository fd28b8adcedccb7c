package org.consort.benchmarks.features;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.benchmarks.HazelcastAdapter;
import org.consort.benchmarks.Options;
import org.consort.processes.Await;

/**
 * Vert.x's shared data on Consort and on {@code vertx-hazelcast}. Each caller has a context on its member's event loop,
 * and starts a call when its previous one has completed.
 */
final class VertxRows {

    /** The calls that a caller makes on its context before its thread is woken. */
    private static final int CHAIN = 20;

    private static final int KEYS = 100;

    /** One asynchronous call of a caller. */
    @FunctionalInterface
    private interface Call {
        Future<?> start(int caller, int round);
    }

    @FunctionalInterface
    private interface Work {
        Call prepare(Trial trial, Members<Vertx> members);
    }

    private VertxRows() {}

    static void addTo(RowList rows) {
        for (int bytes : List.of(rows.sizes().smallBytes(), rows.sizes().largeBytes() / 100)) {
            add(rows, "vertx.map.put", Input.bytes(bytes), VertxRows::put);
            add(rows, "vertx.map.get", Input.bytes(bytes), VertxRows::get);
        }
        add(rows, "vertx.counter.increment", Input.fixed("one counter"), VertxRows::increment);
        add(rows, "vertx.lock+release", Input.fixed("own locks"), (trial, members) -> lock(trial, members, false));
        add(rows, "vertx.lock+release", Input.fixed("one lock"), (trial, members) -> lock(trial, members, true));
    }

    private static void add(RowList rows, String feature, Input input, Work work) {
        rows.many(
                feature,
                input,
                Side.consort(trial -> operation(trial, consort(trial), work)),
                Side.of("vertx-hazelcast", trial -> operation(trial, hazelcast(trial), work)));
    }

    private static Call put(Trial trial, Members<Vertx> members) {
        Members<AsyncMap<Integer, Buffer>> maps = maps(trial, members);
        Buffer value = Buffer.buffer(Data.bytes(trial.size()));
        return (caller, round) -> maps.at(caller).put(Data.ownKey(caller, round), value);
    }

    private static Call get(Trial trial, Members<Vertx> members) {
        Members<AsyncMap<Integer, Buffer>> maps = maps(trial, members);
        Buffer value = Buffer.buffer(Data.bytes(trial.size()));
        IntStream.range(0, KEYS).forEach(key -> maps.first().put(key, value).await());
        return (caller, round) ->
                maps.at(caller).get(Data.anyKey(caller, round, KEYS)).map(Objects::requireNonNull);
    }

    private static Members<AsyncMap<Integer, Buffer>> maps(Trial trial, Members<Vertx> members) {
        String name = trial.newName();
        Members<AsyncMap<Integer, Buffer>> maps = members.map(
                vertx -> vertx.sharedData().<Integer, Buffer>getAsyncMap(name).await());
        trial.closeLater(() -> maps.first().clear().await());
        return maps;
    }

    private static Call increment(Trial trial, Members<Vertx> members) {
        String name = trial.newName();
        Members<Counter> counters =
                members.map(vertx -> vertx.sharedData().getCounter(name).await());
        return (caller, round) -> counters.at(caller).incrementAndGet();
    }

    private static Call lock(Trial trial, Members<Vertx> members, boolean isShared) {
        String name = trial.newName() + "-";
        return (caller, round) -> members.at(caller)
                .sharedData()
                .getLockWithTimeout(name + (isShared ? 0 : Data.ownKey(caller, round)), Await.LONG.toMillis())
                .onSuccess(Lock::release);
    }

    private static Operation operation(Trial trial, Members<Vertx> members, Work work) {
        Call call = work.prepare(trial, members);
        List<Context> contexts = IntStream.range(0, trial.callers())
                .mapToObj(caller -> members.at(caller).getOrCreateContext())
                .toList();
        return Operation.countedAs(CHAIN, (caller, round) -> {
            Promise<Void> done = Promise.promise();
            contexts.get(caller).runOnContext(none -> {
                Future<?> last = Future.succeededFuture();
                for (int i = 0; i < CHAIN; i++) {
                    int number = (round * CHAIN + i) & Integer.MAX_VALUE;
                    last = last.compose(previous -> call.start(caller, number));
                }
                last.<Void>mapEmpty().onComplete(done);
            });
            done.future().await();
        });
    }

    private static Members<Vertx> consort(Trial trial) throws Exception {
        Members<Group> groups = ConsortGroup.of(trial);
        return trial.testbed().shared("vertx on consort", () -> {
            List<Vertx> all = new ArrayList<>();
            for (Group group : groups.all()) {
                all.add(start(trial.testbed(), provider(group)));
            }
            return new Members<>(all);
        });
    }

    /** Uses reflection, because this module also builds without the add-ons. */
    private static ClusterManager provider(Group group) throws ReflectiveOperationException, MissingProgramException {
        try {
            return Class.forName("org.consort.vertx.ConsortClusterProvider")
                    .asSubclass(ClusterManager.class)
                    .getConstructor(Group.class)
                    .newInstance(group);
        } catch (ClassNotFoundException e) {
            throw new MissingProgramException("the add-on consort-vertx is not built");
        }
    }

    private static Members<Vertx> hazelcast(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared(
                "vertx on hazelcast",
                () -> testbed.startMembers(Options.of(List.of()), location -> {
                    location.awaitTurn();
                    HazelcastClusterManager cluster = new HazelcastClusterManager(HazelcastAdapter.config(location));
                    Vertx vertx = start(testbed, cluster);
                    location.passTurn();
                    location.await("all members", () -> cluster.getNodes().size() == location.members());
                    return vertx;
                }));
    }

    private static Vertx start(Testbed testbed, ClusterManager cluster) {
        VertxOptions options = new VertxOptions().setEventLoopPoolSize(1);
        options.getEventBusOptions().setHost("127.0.0.1");
        Vertx vertx = Vertx.builder()
                .with(options)
                .withClusterManager(cluster)
                .buildClustered()
                .await();
        testbed.closeLater(() -> vertx.close().await(Await.LONG.toSeconds(), TimeUnit.SECONDS));
        return vertx;
    }
}
