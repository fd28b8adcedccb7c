package org.consort.etcd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The base class of tests that need a new group of three members, with an etcd server and a client for each member. */
abstract class ThreeServers {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3).settings(settings -> settings.protocol("quorum"));

    final List<EtcdServer> servers = new ArrayList<>();
    final List<TestClient> clients = new ArrayList<>();

    TestClient a;
    TestClient b;

    @BeforeEach
    void start_the_servers() throws IOException {
        for (Group group : consort.groups()) {
            clients.add(new TestClient(start(group, Map.of("watch.progress.ms", "100"))));
        }
        a = clients.get(0);
        b = clients.get(1);
    }

    @AfterEach
    void stop_the_servers() {
        clients.forEach(TestClient::close);
        servers.forEach(EtcdServer::close);
    }

    EtcdServer start(Group group, Map<String, String> settings) throws IOException {
        Map<String, String> onAnyPort = new HashMap<>(settings);
        onAnyPort.put("port", "0");
        servers.add(EtcdServer.start(group, onAnyPort));
        return servers.get(servers.size() - 1);
    }

    Database database() {
        return consort.group("a").get(Database.class);
    }
}
