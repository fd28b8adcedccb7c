package org.consort.benchmarks.features;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.topic.ITopic;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.consort.objects.Topic;

/** Topics. An operation ends when all subscribers have all its messages. */
final class TopicRows {

    private static final String HAZELCAST = "Hazelcast ITopic (no total order)";

    private final byte[] message;

    private TopicRows(int messageBytes) {
        message = Data.bytes(messageBytes);
    }

    static void addTo(RowList rows) {
        TopicRows topics = new TopicRows(rows.sizes().smallBytes());
        int members = rows.stack().members();
        for (int subscribers : List.of(members, rows.sizes().listeners())) {
            rows.one(
                    "topic.publish",
                    Input.touched("to %d subscribers", subscribers),
                    Side.consort(trial -> topics.publish(trial, trial.size(), 1)),
                    Side.of(HAZELCAST, trial -> topics.publishAtHazelcast(trial, trial.size(), 1)));
        }
        rows.one(
                "topic.publish",
                Input.untouched(
                        "%d in a row, to " + members + " subscribers",
                        rows.sizes().batch()),
                Side.consort(trial -> topics.publish(trial, members, trial.size())),
                Side.of(HAZELCAST, trial -> topics.publishAtHazelcast(trial, members, trial.size())));
        rows.one(
                "topic.publishAsync",
                Input.untouched(
                        "%d in flight, to " + members + " subscribers",
                        rows.sizes().batch()),
                Side.consort(trial -> topics.publishAsync(trial, members)),
                Side.of(HAZELCAST, trial -> topics.publishAsyncAtHazelcast(trial, members)));
    }

    private Operation publish(Trial trial, int subscribers, int count) throws Exception {
        Arrivals arrivals = new Arrivals((long) subscribers * count);
        return publishAndWait(topic(trial, subscribers, arrivals)::publish, count, arrivals);
    }

    private Operation publishAtHazelcast(Trial trial, int subscribers, int count) throws Exception {
        Arrivals arrivals = new Arrivals((long) subscribers * count);
        return publishAndWait(hazelcastTopic(trial, subscribers, arrivals)::publish, count, arrivals);
    }

    private Operation publishAsync(Trial trial, int subscribers) throws Exception {
        Arrivals arrivals = new Arrivals((long) subscribers * trial.size());
        Topic<byte[]> topic = topic(trial, subscribers, arrivals);
        return burstAndWait(trial.size(), (caller, position) -> topic.publishAsync(message), arrivals);
    }

    private Operation publishAsyncAtHazelcast(Trial trial, int subscribers) throws Exception {
        Arrivals arrivals = new Arrivals((long) subscribers * trial.size());
        ITopic<byte[]> topic = hazelcastTopic(trial, subscribers, arrivals);
        return burstAndWait(
                trial.size(), (caller, position) -> topic.publishAsync(message).toCompletableFuture(), arrivals);
    }

    private static Topic<byte[]> topic(Trial trial, int subscribers, Arrivals arrivals) throws Exception {
        Members<Topic<byte[]>> topics =
                ConsortGroup.object(trial, (group, name) -> Topic.of(group, name, byte[].class));
        trial.closeLater(topics.first()::delete);
        for (int i = 0; i < subscribers; i++) {
            trial.closeLater(topics.at(i).subscribe(received -> arrivals.arrive()));
        }
        return topics.at(0);
    }

    private static ITopic<byte[]> hazelcastTopic(Trial trial, int subscribers, Arrivals arrivals) throws Exception {
        Members<ITopic<byte[]>> topics = HazelcastPeer.object(trial, HazelcastInstance::getTopic);
        for (int i = 0; i < subscribers; i++) {
            topics.at(i).addMessageListener(received -> {
                Objects.requireNonNull(received.getMessageObject());
                arrivals.arrive();
            });
        }
        return topics.at(0);
    }

    private static Operation burstAndWait(int count, Operation.Asynchronous publish, Arrivals arrivals) {
        Operation burst = Operation.burst(count, publish);
        return Operation.countedAs(count, (caller, round) -> {
            burst.run(caller, round);
            arrivals.await();
        });
    }

    private Operation publishAndWait(Consumer<byte[]> topic, int count, Arrivals arrivals) {
        return Operation.countedAs(count, (caller, round) -> {
            for (int i = 0; i < count; i++) {
                topic.accept(message);
            }
            arrivals.await();
        });
    }
}
