package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.consort.Group;
import org.consort.Node;
import org.consort.benchmarks.ConsortSettings;
import org.consort.benchmarks.MemberLocation;
import org.consort.processes.Await;

/** Consort's members in this JVM, and the baselines that consist of their ordered messages. */
final class ConsortGroup {

    private ConsortGroup() {}

    static Members<Group> of(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared(
                "consort",
                () -> testbed.startMembers(testbed.stack().options(), location -> join(testbed, location))
                        .leaderFirst(ConsortSettings::isLeader));
    }

    private static Group join(Testbed testbed, MemberLocation location) throws Exception {
        location.awaitTurn();
        Node node = testbed.closeLater(Node.start(
                ConsortSettings.node(location).data(location.folder()).shutdownHook(false)));
        Group group = node.join(ConsortSettings.group(location, testbed.stack().protocol()));
        group.joined().get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
        location.passTurn();
        location.await(
                "a view of all, and a leader",
                () -> group.view().size() == location.members() && ConsortSettings.knowsLeader(group));
        return group;
    }

    /** Returns a model at every member. */
    static <T> Members<T> model(Trial trial, Class<T> type) throws Exception {
        return of(trial).map(group -> group.get(type));
    }

    /** Returns a distributed object with a new name at every member. */
    static <T> Members<T> object(Trial trial, BiFunction<Group, String, T> factory) throws Exception {
        String name = trial.newName();
        return of(trial).map(group -> factory.apply(group, name));
    }

    /** The baseline for whatever needs one entry of the log: an ordered message of the trial's size. */
    static Side message() {
        return Side.of("ordered message", trial -> submit(trial, 1));
    }

    /** The baseline for whatever needs this many tiny entries of the log, one after the other. */
    static Side tinyMessages(int count) {
        return Side.of(count == 1 ? "ordered message" : count + " ordered messages", trial -> submit(trial, count))
                .withSize(Data.TINY_BYTES);
    }

    /** Returns an operation that submits this many messages of the trial's size, and waits for each. */
    static Operation submit(Trial trial, int count) throws Exception {
        Members<Group> groups = of(trial);
        byte[] message = Data.bytes(trial.size());
        return (caller, round) -> {
            for (int i = 0; i < count; i++) {
                groups.at(caller).submit(ByteBuffer.wrap(message)).join();
            }
        };
    }

    /** Returns an operation that submits as many messages as the trial's size, and then waits for them. */
    static Operation burst(Trial trial, int bytes) throws Exception {
        Members<Group> groups = of(trial);
        byte[] message = Data.bytes(bytes);
        return Operation.burst(
                trial.size(), (caller, position) -> groups.at(caller).submit(ByteBuffer.wrap(message)));
    }
}
