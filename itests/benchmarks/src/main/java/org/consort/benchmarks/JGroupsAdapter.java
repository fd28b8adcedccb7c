package org.consort.benchmarks;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.util.MessageBatch;

/**
 * Adapts JGroups with total order. It uses the shipped TCP stack, with SEQUENCER or SEQUENCER2 inserted at the same
 * position as in sequencer.xml.
 */
public final class JGroupsAdapter implements ProductAdapter {

    private final JChannel channel;

    private JGroupsAdapter(JChannel channel) {
        this.channel = channel;
    }

    static Factory with(String sequencer) {
        return (location, sink) -> new JGroupsAdapter(connect("<" + sequencer + "/>", location, sink));
    }

    /**
     * Connects a channel, and waits until all members have joined.
     *
     * @param ordering the XML element of the protocol that orders messages totally; empty for none
     */
    public static JChannel connect(String ordering, MemberLocation location, Sink sink) throws Exception {
        JChannel channel =
                new JChannel(new ByteArrayInputStream(stack(ordering, location).getBytes(StandardCharsets.UTF_8)));
        channel.name("m" + location.index()).setDiscardOwnMessages(false);
        channel.setReceiver(new SinkReceiver(sink));
        // The members connect one at a time. Otherwise each member bootstraps its own group, and merging the groups
        // takes seconds.
        location.awaitTurn();
        channel.connect("bench" + location.basePort());
        location.passTurn();
        location.await("a view of all", () -> channel.getView().size() == location.members());
        JGroupsStack.settle();
        return channel;
    }

    @Override
    public void submit(byte[] message) throws Exception {
        channel.send(new BytesMessage(null, message));
    }

    @Override
    public boolean isLeader() {
        return channel.getView().getCoord().equals(channel.getAddress());
    }

    @Override
    public void close() {
        channel.close();
    }

    private static String stack(String ordering, MemberLocation location) throws IOException, InterruptedException {
        return """
                <config xmlns="urn:org:jgroups">
                %s%s
                <BARRIER/><pbcast.NAKACK2 use_mcast_xmit="false"/><UNICAST3/>
                <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
                <pbcast.GMS print_local_addr="false" join_timeout="2s"/>
                %s%s<FRAG2 frag_size="60K"/><pbcast.STATE_TRANSFER/>
                </config>
                """.formatted(
                        JGroupsStack.transport(location),
                        JGroupsStack.detection(location),
                        JGroupsStack.credits(location),
                        ordering);
    }

    private record SinkReceiver(Sink sink) implements Receiver {

        @Override
        public void receive(Message message) {
            sink.deliver(message.getArray(), message.getOffset(), message.getLength());
        }

        @Override
        public void receive(MessageBatch batch) {
            batch.forEach(this::receive);
        }
    }
}
