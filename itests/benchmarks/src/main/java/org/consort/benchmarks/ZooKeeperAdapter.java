package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeper.States;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.consort.processes.Await;

/**
 * Adapts ZooKeeper. Each member runs a server of the ensemble and is a client of that server. The adapter supports the
 * map workloads but not messages.
 */
final class ZooKeeperAdapter implements ProductAdapter {

    static final Set<String> OPTIONS = Set.of("sync");

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
    private static final int CLIENTS = 0;
    private static final int SERVERS = 1;
    private static final int ELECTIONS = 2;

    private final Server server = new Server();
    private final ZooKeeper client;

    ZooKeeperAdapter(MemberLocation location, Sink sink) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        System.setProperty("zookeeper.forceSync", location.options().text("sync", "no"));
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(properties(location));
        Thread thread = new Thread(() -> server.serve(config), "zookeeper");
        thread.setDaemon(true);
        thread.start();
        client = new ZooKeeper("127.0.0.1:" + location.port(CLIENTS), (int) STARTUP_TIMEOUT.toMillis(), event -> {});
        Await.until(STARTUP_TIMEOUT, "a server with a leader", () -> client.getState() == States.CONNECTED);
    }

    private static Properties properties(MemberLocation location) throws IOException {
        Path data = Files.createDirectories(location.folder().resolve("zookeeper"));
        Files.writeString(data.resolve("myid"), String.valueOf(location.index() + 1));
        Properties properties = new Properties();
        properties.setProperty("dataDir", data.toString());
        properties.setProperty("clientPort", String.valueOf(location.port(CLIENTS)));
        properties.setProperty("clientPortAddress", "127.0.0.1");
        properties.setProperty("tickTime", "2000");
        properties.setProperty("initLimit", "10");
        properties.setProperty("syncLimit", "5");
        for (int i = 0; i < location.members(); i++) {
            properties.setProperty(
                    "server." + (i + 1), location.address(i, SERVERS) + ":" + location.port(i, ELECTIONS));
        }
        return properties;
    }

    @Override
    public void submit(byte[] message) {
        throw new UnsupportedOperationException("ZooKeeper has no messages");
    }

    @Override
    public Optional<ReplicatedMap> map() throws Exception {
        return Optional.of(new ZooKeeperMap(client));
    }

    @Override
    public boolean isLeader() {
        return server.isLeader();
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }

    /** Runs ZooKeeper's standard server, which its own command line also starts, from a given configuration. */
    private static final class Server extends QuorumPeerMain {

        void serve(QuorumPeerConfig config) {
            try {
                runFromConfig(config);
            } catch (Exception e) {
                e.printStackTrace(System.err);
            }
        }

        boolean isLeader() {
            return quorumPeer != null && quorumPeer.getPeerState() == QuorumPeer.ServerState.LEADING;
        }
    }
}
