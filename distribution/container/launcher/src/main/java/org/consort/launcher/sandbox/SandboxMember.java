package org.consort.launcher.sandbox;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.commands.Endpoint;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ApiClient;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.HomeFolders;

/**
 * A member of the sandbox: a container with its own home.
 *
 * @param name the name of the node and of its folder
 * @param home the member's home folder
 */
public record SandboxMember(String name, Path home) {

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /**
     * JVM options that keep the heap small, because the members share one machine. With G1's defaults, each member
     * would grow to 2 GB under load, and would repeatedly copy recently written objects.
     */
    private static final String SMALL_HEAP = "-XX:MaxNewSize=128m -XX:GCTimeRatio=3 -XX:MaxTenuringThreshold=1";

    /**
     * A JVM option that starts JIT compilation early, because the members' compilers share the cores of one machine.
     */
    private static final String FAST_WARMUP = "-XX:CompileThresholdScaling=1";

    /**
     * The size of Aeron's term buffers if Aeron is the spare transport. With the default size, three members would not
     * fit into the 64 MiB of shared memory that Docker gives a container.
     */
    private static final String SPARE_TERM_BYTES = String.valueOf(256 << 10);

    static final List<String> TRANSPORTS = List.of("tcp", "aeron");
    static final String GROUP = "main";
    /** The configuration PID of the group, which is also the base name of its file in {@code etc}. */
    public static final String GROUP_FILE = "org.consort.group-" + GROUP;

    private static final String HTTP_FILE = "org.consort.http";

    /** Returns the member's configuration files. */
    public EtcFolder etc() {
        return new EtcFolder(home);
    }

    /** Returns the process of the member's container, if it is running. */
    public Optional<ProcessHandle> process() throws IOException {
        return ContainerProcess.in(home);
    }

    /** Creates the folder from the distribution's configuration, if it does not exist. */
    void create(Path base, String transport, Optional<SandboxSecret> secret) throws IOException {
        if (etc().exists()) {
            return;
        }
        HomeFolders.initialize(base, home, draft -> {});
        etc().set("org.consort.node", Map.of("name", name));
        if (secret.isPresent()) {
            secret.get().copyTo(this);
        }
        if (!transport.equals("tcp")) {
            Files.deleteIfExists(home.resolve("etc/org.consort.transport.tcp-main.cfg"));
            etc().set(GROUP_FILE, Map.of("transport", transport));
            etc().set(fileOf(transport), Map.of("bind", "127.0.0.1"));
        }
    }

    /**
     * Configures the transport that the group does not use initially, so that the group can later be switched to it.
     */
    void addSpareTransport() throws IOException {
        if (transports().contains("tcp")) {
            etc().set(fileOf("aeron"), Map.of("bind", "127.0.0.1", "term.bytes", SPARE_TERM_BYTES));
        } else {
            etc().set(fileOf("tcp"), Map.of("bind", "127.0.0.1"));
        }
    }

    private static String fileOf(String transport) {
        return "org.consort.transport." + transport + "-main";
    }

    /**
     * Returns the transports that have a configuration file, beginning with the transport that the group's file
     * selects.
     */
    private List<String> transports() throws IOException {
        List<String> files = etc().startingWith("org.consort.transport.");
        String configured = etc().read(GROUP_FILE).getOrDefault("transport", "tcp");
        List<String> transports = TRANSPORTS.stream()
                .filter(transport -> files.contains(fileOf(transport)))
                .sorted(Comparator.comparing(transport -> !transport.equals(configured)))
                .toList();
        if (transports.isEmpty()) {
            throw new IOException(home.resolve("etc") + " has no " + fileOf("tcp")
                    + ".cfg: start this node with 'consort start', or delete the folder to have it recreated");
        }
        return transports;
    }

    /**
     * Assigns the member's ports: its previous ports if they are free, otherwise the usual ports for its number,
     * otherwise any free ports.
     */
    void choosePorts(Ports ports, int number) throws IOException {
        List<String> transports = transports();
        for (String transport : transports) {
            int first = transport.equals(transports.get(0)) ? Ports.FIRST : Ports.FIRST_SPARE;
            String file = fileOf(transport);
            etc().set(file, Map.of("port", ports.reserve(port(file), first + number)));
        }
        etc().set(HTTP_FILE, Map.of("port", ports.reserve(port(HTTP_FILE), Ports.FIRST_HTTP + number)));
    }

    private Optional<Integer> port(String file) throws IOException {
        return Files.isDirectory(home.resolve("run"))
                ? Optional.ofNullable(etc().read(file).get("port")).map(Integer::valueOf)
                : Optional.empty();
    }

    void setSeeds(List<String> addresses) throws IOException {
        etc().set(GROUP_FILE, Map.of("seeds", String.join(", ", addresses)));
    }

    /**
     * Returns the member's address as a seed. The seed names its transport, so that it stays valid if the user selects
     * the other transport in the group's file.
     */
    String seed() throws IOException {
        return transports().get(0) + "@" + address();
    }

    String address() throws IOException {
        return "127.0.0.1:" + etc().read(fileOf(transports().get(0))).get("port");
    }

    ApiClient api() throws IOException {
        return etc().api().orElseThrow(() -> new IOException("no org.consort.http.cfg in " + home.resolve("etc")));
    }

    /** Starts the container, and returns its process ID. */
    long start(Path base) throws IOException {
        HomeFolders.prepare(base, home);
        return ContainerProcess.start(base, home, List.of(jvmOptions().split(" ")));
    }

    /**
     * Returns the JVM options of a member. They request huge pages, because after {@code kill -9} the other members
     * wait until the kernel has freed the memory, which takes 0.2 s for a gigabyte of small pages.
     */
    private static String jvmOptions() throws IOException {
        boolean mustAskForHugePages = Files.isReadable(HUGE_PAGES)
                && Files.readAllLines(HUGE_PAGES).toString().contains("[madvise]");
        return SMALL_HEAP + " " + FAST_WARMUP + (mustAskForHugePages ? " -XX:+UseTransparentHugePages" : "");
    }

    /** Returns the size of this member's view, or 0 while the member is not in the group or does not answer. */
    int members() {
        try {
            // Also require the HTTP console to be open. Until it is, the launcher answers at its port with status 503.
            int status = api().send(new Endpoint.Request("GET", "/metrics", Optional.empty()), line -> {});
            Map<String, Object> group = status == HttpURLConnection.HTTP_UNAVAILABLE
                    ? Map.of()
                    : new AdminSocket(home).get("/v1/groups/" + GROUP);
            return "ACTIVE".equals(group.get("state"))
                            && group.get("view") instanceof Map<?, ?> view
                            && view.get("members") instanceof List<?> members
                    ? members.size()
                    : 0;
        } catch (IOException e) {
            // The member is not available yet, or no longer. The caller checks whether its process is alive.
            return 0;
        }
    }
}
