package org.consort.vertx;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Lock;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/** A Vert.x application that prints each line of its input again, followed by the result of that command. */
public final class BankNode {

    private final ConsortClusterProvider cluster = new ConsortClusterProvider();
    private final Vertx vertx = Vertx.builder()
            .with(new VertxOptions().setHAEnabled(true))
            .withClusterManager(cluster)
            .buildClustered()
            .await();
    private final AsyncMap<String, String> map =
            vertx.sharedData().<String, String>getAsyncMap("bank").await();
    private final Deque<Lock> locks = new ArrayDeque<>();

    /** Uses the cluster while it stops. */
    public static final class Teller extends VerticleBase {

        @Override
        public Future<?> stop() {
            return vertx.sharedData().getAsyncMap("bank").compose(map -> map.put("value", "teller stopped"));
        }
    }

    public static void main(String[] arguments) {
        BankNode node = new BankNode();
        System.out.println("joined");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> System.out.println(line + " "
                        + node.run(line.split(" "))
                                .map(String::valueOf)
                                .otherwise(Throwable::toString)
                                .await()));
    }

    private Future<?> run(String[] words) {
        return switch (words[0]) {
            case "nodes" -> Future.succeededFuture(cluster.getNodes().size());
            case "verticles" -> Future.succeededFuture(vertx.deploymentIDs().size());
            case "deploy" -> vertx.deployVerticle(Teller.class.getName(), new DeploymentOptions().setHa(true));
            case "consume" ->
                vertx.eventBus()
                        .consumer(words[1], message -> message.reply("here"))
                        .completion();
            case "request" ->
                vertx.eventBus()
                        .request(words[1], "", new DeliveryOptions().setSendTimeout(10_000))
                        .map(Message::body);
            case "lock" ->
                vertx.sharedData().getLockWithTimeout("account", 25_000).map(locks::add);
            case "unlock" -> Future.succeededFuture(locks.remove()).onSuccess(Lock::release);
            case "put" -> map.put("value", words[1]).map("written");
            case "get" -> map.get("value");
            case "exit" -> Future.future(never -> vertx.runOnContext(none -> System.exit(3)));
            default -> Future.failedFuture("unknown command");
        };
    }
}
