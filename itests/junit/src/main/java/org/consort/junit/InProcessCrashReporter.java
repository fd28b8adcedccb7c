package org.consort.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.transport.ChannelRequest;

/** Sends a node's crash reports when a test kills it, as the separate process of a real node does. */
final class InProcessCrashReporter implements CrashReporter {

    /** As long as the real process tries. */
    private static final long SENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final InProcessNetwork network;
    private final InProcessTransport node;

    /** Used by the loop only. */
    private final Map<String, Report> reports = new HashMap<>();

    private record Report(List<String> addresses, byte[] message) {}

    /** A report on its way to one node. */
    record Delivery(String from, String to, byte[] message, long sinceNanos) {

        /** Returns false if it has to be tried again. */
        boolean tryDeliver(InProcessNetwork network) {
            if (System.nanoTime() - sinceNanos > SENDING_NANOS) {
                return true;
            }
            ByteReader in = ByteReader.of(message);
            String group = in.getText();
            MemberId member = in.getId();
            byte[] content = in.getBytes(Integer.MAX_VALUE);
            Optional<InProcessChannel> target =
                    network.at(to).flatMap(node -> node.channel(group)).filter(channel -> !network.isCut(from, to));
            target.ifPresent(channel -> channel.post(handler -> handler.reported(member, content)));
            return target.isPresent();
        }
    }

    InProcessCrashReporter(InProcessNetwork network, InProcessTransport node) {
        this.network = network;
        this.node = node;
    }

    static byte[] message(ChannelRequest of, byte[] content) {
        return new ByteWriter()
                .putText(of.group())
                .putId(of.self())
                .putBytes(content)
                .toBytes();
    }

    @Override
    public void set(String key, List<String> addresses, byte[] message) {
        ifAlive(() -> reports.put(key, new Report(addresses, message)));
    }

    @Override
    public void remove(String key) {
        ifAlive(() -> reports.remove(key));
    }

    @Override
    public void send(String key) {
        ifAlive(() -> {
            Optional.ofNullable(reports.remove(key)).ifPresent(this::send);
            network.update();
        });
    }

    /** The node was killed. Called on the loop. */
    void sendAll() {
        reports.values().forEach(this::send);
    }

    private void send(Report report) {
        for (String address : report.addresses()) {
            network.send(new Delivery(node.address(), address, report.message(), System.nanoTime()));
        }
    }

    /** The loop runs tasks in order, so a report is set before the group's thread learns that it is. */
    private void ifAlive(Runnable change) {
        network.execute(() -> {
            if (node.isListening()) {
                change.run();
            }
        });
    }
}
