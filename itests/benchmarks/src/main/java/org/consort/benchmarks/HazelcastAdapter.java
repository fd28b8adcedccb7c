package org.consort.benchmarks;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Adapts an embedded Hazelcast member. It offers an {@code IMap} and the map's per-key locks, but no ordered messages.
 */
public final class HazelcastAdapter implements ProductAdapter {

    static final Set<String> OPTIONS = Set.of("backups");

    private static final String MAP = "bench";

    private final HazelcastInstance member;

    public HazelcastAdapter(MemberLocation location) throws IOException {
        location.awaitTurn();
        member = Hazelcast.newHazelcastInstance(config(location));
        location.passTurn();
        location.await("all members", () -> member.getCluster().getMembers().size() == location.members());
    }

    public static Config config(MemberLocation location) {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.logging.type", "slf4j")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.local.localAddress", location.host())
                .setProperty("hazelcast.wait.seconds.before.join", "0");
        config.getMapConfig(MAP)
                .setBackupCount(Math.toIntExact(location.options().number("backups", 1)));
        JoinConfig join = config.getNetworkConfig()
                .setPort(location.port(0))
                .setPortAutoIncrement(false)
                .getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember(location.address(0, 0));
        return config;
    }

    public HazelcastInstance member() {
        return member;
    }

    @Override
    public void submit(byte[] message) {
        throw new UnsupportedOperationException("Hazelcast has no ordered messages");
    }

    @Override
    public Optional<ReplicatedMap> map() {
        IMap<Integer, byte[]> map = member.getMap(MAP);
        return Optional.of(new BlockingMap(map, map::putAsync, map::lock, map::unlock));
    }

    @Override
    public boolean isLeader() {
        return member.getCluster().getMembers().iterator().next().localMember();
    }

    @Override
    public void close() {
        member.shutdown();
    }
}
