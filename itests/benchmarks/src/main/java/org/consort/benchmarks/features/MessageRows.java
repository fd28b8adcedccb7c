package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Messenger;
import org.consort.processes.Await;

/** Ordered messages and direct messages. */
final class MessageRows {

    private static final int KIBI = 1024;
    private static final Duration TIMEOUT = Await.LONG;

    private MessageRows() {}

    /** Adds ordered messages on the section's stack, beside JGroups' total order. */
    static void besideSequencer(String feature, RowList rows) {
        ordered(feature, rows, JGroupsPeer.ordered(rows.stack()), JGroupsPeer.orderedBurst(rows.stack(), KIBI));
    }

    /** Adds ordered messages on the section's stack, beside jgroups-raft. */
    static void besideRaft(String feature, RowList rows) {
        ordered(feature, rows, RaftPeer.command(rows.stack()), RaftPeer.burst(rows.stack(), KIBI));
    }

    private static void ordered(String feature, RowList rows, Side otherMessage, Side otherBurst) {
        Sizes sizes = rows.sizes();
        rows.add(new Row(
                feature,
                Input.untouched("1024 B, %d in flight", sizes.batch()),
                rows.stack().members(),
                withListeners(Side.consort(trial -> ConsortGroup.burst(trial, KIBI))),
                otherBurst));
        Side message = withListeners(ConsortGroup.message());
        rows.manyAndOne(feature, Input.bytes(sizes.smallBytes()), message, otherMessage);
        rows.one(feature, Input.bytes(sizes.largeBytes()), message, otherMessage);
    }

    /** Makes every member deliver the messages to a listener, as the peers do. */
    private static Side withListeners(Side side) {
        return new Side(side.name(), trial -> {
            for (Group group : ConsortGroup.of(trial).all()) {
                trial.closeLater(group.listen(new GroupListener() {
                    @Override
                    public void onMessage(Message message) {
                        Objects.requireNonNull(message.payload());
                    }
                }));
            }
            return side.setup().prepare(trial);
        });
    }

    static void direct(RowList rows) {
        Stack stack = rows.stack();
        Input small = Input.bytes(rows.sizes().smallBytes());
        rows.manyAndOne("direct.ask", small, Side.consort(MessageRows::ask), RpcPeer.toOne(stack));
        rows.one(
                "direct.ask",
                Input.bytes(rows.sizes().largeBytes()),
                Side.consort(MessageRows::ask),
                RpcPeer.toOne(stack));
        rows.manyAndOne(
                "direct.askAll", small, Side.consort(MessageRows::askAll), RpcPeer.toAll(stack, 1, Data::bytes));
        rows.one(
                "direct.send",
                Input.untouched(small.text() + ", %d in flight", rows.sizes().batch()),
                Side.consort(trial -> send(trial, small.size())),
                JGroupsPeer.directBurst(stack, small.size()));
    }

    /** Returns the messengers of a new subject, whose receivers answer requests and report other messages. */
    private static Members<Messenger> messengers(Trial trial, Runnable received) throws Exception {
        Members<Messenger> messengers = ConsortGroup.object(trial, Group::subject);
        for (Messenger messenger : messengers.all()) {
            trial.closeLater(messenger.registerReceiver(message -> {
                if (message.isRequest()) {
                    message.reply(ByteBuffer.allocate(Long.BYTES));
                } else {
                    received.run();
                }
            }));
        }
        return messengers;
    }

    private static Operation ask(Trial trial) throws Exception {
        Members<Messenger> messengers = messengers(trial, () -> {});
        Members<MemberId> ids = ConsortGroup.of(trial).map(Group::self);
        byte[] request = Data.bytes(trial.size());
        return (caller, round) -> messengers
                .at(caller)
                .to(ids.at(caller + 1))
                .ask(ByteBuffer.wrap(request), TIMEOUT)
                .join();
    }

    private static Operation askAll(Trial trial) throws Exception {
        Members<Messenger> messengers = messengers(trial, () -> {});
        byte[] request = Data.bytes(trial.size());
        return (caller, round) ->
                messengers.at(caller).askAll(ByteBuffer.wrap(request), TIMEOUT).join();
    }

    private static Operation send(Trial trial, int bytes) throws Exception {
        Arrivals arrivals = new Arrivals(trial.size());
        var receiver = messengers(trial, arrivals::arrive)
                .at(0)
                .to(ConsortGroup.of(trial).at(1).self());
        byte[] message = Data.bytes(bytes);
        Operation burst = Operation.burst(trial.size(), (caller, position) -> receiver.send(ByteBuffer.wrap(message)));
        return Operation.countedAs(trial.size(), (caller, round) -> {
            burst.run(caller, round);
            arrivals.await();
        });
    }
}
