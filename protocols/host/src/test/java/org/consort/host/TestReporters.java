package org.consort.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.MemberId;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The crash reporters of the processes of a {@link TestNetwork}. */
final class TestReporters {

    private final TestNetwork network;
    private final Map<String, Map<String, Report>> byNode = new HashMap<>();

    private record Report(List<String> addresses, byte[] message) {}

    TestReporters(TestNetwork network) {
        this.network = network;
    }

    /** The message with which a member's death is reported. */
    static byte[] message(String group, MemberId member, byte[] content) {
        return new ByteWriter().putText(group).putId(member).putBytes(content).toBytes();
    }

    CrashReporter of(String node) {
        return new CrashReporter() {
            @Override
            public void set(String key, List<String> addresses, byte[] message) {
                byNode.computeIfAbsent(node, unknown -> new HashMap<>()).put(key, new Report(addresses, message));
            }

            @Override
            public void remove(String key) {
                byNode.getOrDefault(node, new HashMap<>()).remove(key);
            }

            @Override
            public void send(String key) {
                Report report = byNode.getOrDefault(node, new HashMap<>()).remove(key);
                if (report != null) {
                    TestReporters.this.send(report);
                }
            }
        };
    }

    /** Forgets what is to be sent for a node. */
    void forget(String node) {
        byNode.remove(node);
    }

    /** True if something is to be sent for a node. */
    boolean isSet(String node) {
        return byNode.containsKey(node);
    }

    /** The process of a node has ended. */
    void died(String node) {
        Map<String, Report> reports = byNode.remove(node);
        if (reports != null) {
            reports.values().forEach(this::send);
        }
    }

    private void send(Report report) {
        report.addresses().forEach(to -> network.afterLatency(() -> deliver(to, report.message())));
    }

    private void deliver(String address, byte[] message) {
        TestTransport target = network.transports.get(address);
        if (target != null) {
            ByteReader in = ByteReader.of(message);
            target.reported(in.getText(), in.getId(), in.getBytes(Integer.MAX_VALUE));
        }
    }
}
