package org.consort.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;

/** Three processes that serve etcd's API, with their logs on disk: etcd itself, or Consort's containers. */
public final class StoreCluster {

    public static final int NODES = 3;

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(180);

    private final RunFolders folders;
    private final int basePort = RunFolders.freePorts(NODES + NodeHomes.HTTP_OFFSET / MemberLocation.PORTS);

    private StoreCluster(RunFolders folders) {
        this.folders = folders;
    }

    /** Adds etcd's servers to the processes, and waits until all are healthy. */
    public static StoreCluster startEtcd(ProcessCluster processes, RunFolders folders) throws IOException {
        StoreCluster store = new StoreCluster(folders);
        for (int i = 0; i < NODES; i++) {
            processes.start(Program.of(EtcdAdapter.command(store.location(i))).outputTo(folders.newLog("etcd", i)));
        }
        store.awaitHealth();
        return store;
    }

    /** Like {@link #startEtcd}, for Consort containers with the settings from {@code docs/reference/etcd.md}. */
    public static StoreCluster startContainers(ProcessCluster processes, RunFolders folders)
            throws IOException, InterruptedException {
        Path script = NodeHomes.script();
        StoreCluster store = new StoreCluster(folders);
        for (int i = 0; i < NODES; i++) {
            Path home = store.home(i);
            NodeHomes.create(script, home, store.groupPort(i), store.groupPort(0));
            Files.writeString(home.resolve("etc/org.consort.group-main.cfg"), """
                    protocol = quorum
                    quorum.storage = durable
                    policy = static
                    static.members = m0, m1, m2
                    """, StandardOpenOption.APPEND);
            Files.writeString(home.resolve("etc/org.consort.etcd.cfg"), "port = " + store.clientPort(i));
            processes.start(Program.of(script, "run", "--home", home).outputTo(folders.newLog("consort-etcd", i)));
        }
        store.awaitHealth();
        return store;
    }

    /** The port at which a node serves etcd's API. */
    public int clientPort(int node) {
        return location(node).port(EtcdAdapter.CLIENTS);
    }

    /** The port of a container's own HTTP API. */
    public int httpPort(int node) {
        return groupPort(node) + NodeHomes.HTTP_OFFSET;
    }

    public Path home(int node) {
        return folders.data().resolve("m" + node);
    }

    private int groupPort(int node) {
        return location(node).port(EtcdAdapter.SERVERS);
    }

    private MemberLocation location(int node) {
        return new MemberLocation(node, NODES, basePort, home(node), Options.of(List.of()), false);
    }

    private void awaitHealth() {
        for (int i = 0; i < NODES; i++) {
            int clients = clientPort(i);
            Await.until(STARTUP_TIMEOUT, "a healthy store: see " + folders.logs(), () -> {
                try (InputStream answer = URI.create("http://127.0.0.1:" + clients + "/health")
                        .toURL()
                        .openConnection(Proxy.NO_PROXY)
                        .getInputStream()) {
                    return new String(answer.readAllBytes(), StandardCharsets.UTF_8).contains("true");
                } catch (IOException isStarting) {
                    return false;
                }
            });
        }
    }
}
