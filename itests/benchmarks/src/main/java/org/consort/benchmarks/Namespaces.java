package org.consort.benchmarks;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A network namespace for each member, and one for a router between them. The router drops packets silently, so a member
 * learns of a failure no sooner than on a real network. Needs Linux, root, {@code ip}, {@code nsenter} and {@code nft}.
 */
final class Namespaces implements AutoCloseable {

    private final String prefix = "consort-bench-" + ProcessHandle.current().pid() + "-";
    private final String router = prefix + "router";
    private final Queue<String> created = new ConcurrentLinkedQueue<>();

    static String host(int member) {
        return "10.77." + member + ".2";
    }

    /** Creates the namespaces. They are removed by {@link #close}, or when this JVM ends. */
    void create(int members) throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        add(router);
        run(enter(router, List.of("sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")), "");
        for (int i = 0; i < members; i++) {
            add(prefix + i);
            run(List.of("ip", "-n", router, "-batch", "-"), """
                    link add m%1$d type veth peer name eth0 netns %2$s
                    address add 10.77.%1$d.1/24 dev m%1$d
                    link set m%1$d up
                    """.formatted(i, prefix + i));
            run(List.of("ip", "-n", prefix + i, "-batch", "-"), """
                    link set lo up
                    address add %s/24 dev eth0
                    link set eth0 up
                    route add default via 10.77.%d.1
                    """.formatted(host(i), i));
        }
    }

    /** The command that runs this one in a member's namespace, as the same process. */
    List<String> inside(int member, List<String> command) {
        return enter(prefix + member, command);
    }

    /**
     * Drops a member's packets until {@link #heal}.
     *
     * @param direction {@code in} for those to the member, {@code out} for those from it, or {@code both}
     */
    void cut(int member, String direction) throws IOException {
        String in = "ip daddr " + host(member) + " drop\n";
        String out = "ip saddr " + host(member) + " drop\n";
        String rules = switch (direction) {
            case "in" -> in;
            case "out" -> out;
            case "both" -> in + out;
            default -> throw new IllegalArgumentException("drop=" + direction + ": in, out or both is needed");
        };
        filter("table ip cut {\nchain forward {\ntype filter hook forward priority 0\n" + rules + "}\n}\n");
    }

    /** Lets all packets through again. Returns a {@link System#nanoTime} just before that. */
    long heal() throws IOException {
        // Before the command, which takes a while to end after the rules are gone.
        long nowNanos = System.nanoTime();
        filter("delete table ip cut\n");
        return nowNanos;
    }

    @Override
    public void close() {
        for (String name = created.poll(); name != null; name = created.poll()) {
            try {
                run(List.of("ip", "netns", "delete", name), "");
            } catch (IOException e) {
                System.err.println(e.getMessage());
            }
        }
    }

    private void add(String name) throws IOException {
        run(List.of("ip", "netns", "add", name), "");
        created.add(name);
    }

    private void filter(String script) throws IOException {
        run(enter(router, List.of("nft", "-f", "-")), script);
    }

    private static List<String> enter(String namespace, List<String> command) {
        List<String> all = new ArrayList<>(List.of("nsenter", "--net=/var/run/netns/" + namespace));
        all.addAll(command);
        return all;
    }

    private static void run(List<String> command, String input) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output.strip()
                    + "; the work 'cut' needs root, ip, nsenter and nft");
        }
    }
}
