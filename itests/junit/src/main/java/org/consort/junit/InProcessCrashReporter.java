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

    /** The same timeout for which a real crash reporter process keeps trying to send a report. */
    private static final long SENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final InProcessNetwork network;
    private final InProcessTransport node;

    /** The registered reports, by key. Accessed only on the network's event loop. */
    private final Map<String, Report> reports = new HashMap<>();

    private record Report(List<String> addresses, byte[] message) {}

    /** A crash report that is waiting to be delivered to one node. */
    record Delivery(String from, String to, byte[] message, long sinceNanos) {

        /**
         * Tries to deliver the report. Returns true if it was delivered or has expired, and false if it must be
         * retried.
         */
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

    /** Sends all registered reports because the node was killed. Must be called on the network's event loop. */
    void sendAll() {
        reports.values().forEach(this::send);
    }

    private void send(Report report) {
        for (String address : report.addresses()) {
            network.send(new Delivery(node.address(), address, report.message(), System.nanoTime()));
        }
    }

    /**
     * Applies the change on the event loop, unless the node is dead. The loop runs tasks in order, so a report is
     * registered before the group's thread acts on its registration.
     */
    private void ifAlive(Runnable change) {
        network.execute(() -> {
            if (node.isListening()) {
                change.run();
            }
        });
    }
}
