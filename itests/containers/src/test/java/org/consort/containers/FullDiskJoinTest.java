package org.consort.containers;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.processes.Await;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.tcp.TcpTransportFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a sponsor needs disk space only if the joiner is slow. The test needs real threads, because the thread
 * that writes the snapshot waits for a fast joiner.
 */
@Tag("full")
class FullDiskJoinTest {

    private volatile boolean slow = true;

    @Test
    void joiner_reports_its_sponsors_full_disk_while_it_receives_slowly_and_joins_once_it_speeds_up(
            @TempDir Path folder) throws Exception {
        GroupSettings settings =
                GroupSettings.named("g").with("bootstrap.delay.ms", "0").with("transfer.window.bytes", "524288");
        try (JvmEnvironment full = new JvmEnvironment("a", folder.resolve("a"), false);
                JvmEnvironment other = new JvmEnvironment("b", folder.resolve("b"), false);
                Node a = open("a", full);
                Node b = open("b", other)) {
            full.dataDirectory().reserve("another group", Long.MAX_VALUE / 2);
            String seed = a.join(settings).joined().join().oldest().addresses().get("tcp");

            Group joiner = b.join(settings.seeds(seed));
            Await.until("the reason", () -> joiner.stateDetail().contains("not enough space"), joiner::stateDetail);
            slow = false;

            Await.until("the join", () -> joiner.state() == Group.State.ACTIVE, joiner::stateDetail);
        }
    }

    private Node open(String name, JvmEnvironment environment) {
        var modules = new HostModules(
                List.of(new TcpTransportFactory()), List.of(new RingFactory()), List.of(new LargeModel()));
        return ConsortNode.open(NodeSettings.named(name).with("tcp", "port", "0"), modules, environment);
    }

    /** A model whose state is much larger than the sponsor's buffer. */
    private final class LargeModel implements ModelFactory, Model, StateMachine {
        @Override
        public String name() {
            return "large";
        }

        @Override
        public Class<?> type() {
            return LargeModel.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return this;
        }

        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            return this;
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public ByteBuffer apply(Entry entry) {
            return NOTHING;
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[20 << 20]);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            while (in.readNBytes(1 << 16).length > 0) {
                Await.elapse(Duration.ofMillis(slow ? 50 : 1));
            }
        }
    }
}
