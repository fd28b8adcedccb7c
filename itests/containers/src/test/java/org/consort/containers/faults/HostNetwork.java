package org.consort.containers.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Hosts with the numbers 1 and up, whose network can fail. Each host is a Linux network namespace, and one more namespace has the switches that
 * connect them. Nothing leaves these namespaces. This needs root, {@code ip}, {@code nft} and {@code tc}.
 */
public final class HostNetwork implements AutoCloseable {

    public static final int PORT = 7800;

    /** Where Debian has the commands, also if users do not search there. */
    private static final String PATH = "PATH=$PATH:/usr/sbin:/sbin; ";

    /** What the names of all namespaces begin with. */
    private final String name =
            "consort-" + ProcessHandle.current().pid() + "-" + Long.toString(System.nanoTime(), Character.MAX_RADIX);

    private final String switches = name + "-switches";

    private final int size;

    public HostNetwork(int size) throws IOException, InterruptedException {
        this.size = size;
        try {
            run("ip netns add " + switches);
            for (String one : List.of("main", "other")) {
                run("ip -n %s link add %s up type bridge forward_delay 0".formatted(switches, one));
            }
            for (int host = 1; host <= size; host++) {
                powerOn(host);
            }
        } catch (IOException | InterruptedException e) {
            close();
            throw e;
        }
    }

    /** Fails the test if this machine can't run such a network. */
    static void requireTools() throws InterruptedException {
        try (HostNetwork network = new HostNetwork(1)) {
            network.limitRate(1, 1000);
            network.dropPackets(1, 1);
            network.rejectConnectionsTo(1);
        } catch (IOException e) {
            throw new AssertionError("needs root, ip, nft, tc and network namespaces: " + e.getMessage(), e);
        }
    }

    int size() {
        return size;
    }

    public static String address(int host) {
        return "10.99.0." + host;
    }

    /** What a command begins with that runs on this host. */
    public List<String> prefix(int host) {
        return List.of(
                "/bin/sh", "-c", PATH + "ulimit -n 1024; exec ip netns exec " + namespace(host) + " \"$@\"", "sh");
    }

    private String namespace(int host) {
        return name + "-" + host;
    }

    // ---- power

    /** Ends everything on the host. Nobody hears of it: the cable is cut first. */
    void powerOff(int host) throws IOException, InterruptedException {
        disconnect(host);
        run("""
                ip netns pids %1$s | xargs -r kill -9
                ip -n %2$s link delete host%3$d && ip netns delete %1$s
                """.formatted(namespace(host), switches, host));
    }

    /** Makes the host, or makes it anew: it knows no connection from before. */
    void powerOn(int host) throws IOException, InterruptedException {
        run("""
                set -e
                ip netns add %1$s
                ip -n %2$s link add host%3$d type veth peer name eth0 netns %1$s
                ip -n %2$s link set host%3$d master main up
                ip -n %1$s link set eth0 address 02:00:00:00:00:%3$02d
                ip -n %1$s address add %4$s/24 dev eth0
                ip -n %1$s link set lo up
                ip -n %1$s link set eth0 up
                """.formatted(namespace(host), switches, host, address(host)));
    }

    // ---- cables

    void disconnect(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d down".formatted(switches, host));
    }

    public void connect(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d master main up".formatted(switches, host));
    }

    /** From now on, the host reaches only others that have been moved, too. {@link #connect} moves it back. */
    public void moveToOtherSwitch(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d master other".formatted(switches, host));
    }

    /** Limits how fast the host can receive. */
    void limitRate(int host, int kilobitsPerSecond) throws IOException, InterruptedException {
        run("tc -n %s qdisc replace dev host%d root tbf rate %dkbit burst 16kb latency 200ms"
                .formatted(switches, host, kilobitsPerSecond));
    }

    void removeRateLimit(int host) throws IOException, InterruptedException {
        run("tc -n %s qdisc delete dev host%d root".formatted(switches, host));
    }

    /** How much was sent to the host. */
    long sentBytes(int host) throws IOException, InterruptedException {
        return Long.parseLong(
                run("ip netns exec %s cat /sys/class/net/host%d/statistics/tx_bytes".formatted(switches, host)));
    }

    // ---- firewalls

    /** The host answers connections from others with resets, also those that exist. */
    void rejectConnectionsTo(int host) throws IOException, InterruptedException {
        filter(host, "input", "tcp dport " + PORT + " reject with tcp reset");
    }

    /** The host answers its own connections to others with resets, also those that exist. */
    void rejectConnectionsFrom(int host) throws IOException, InterruptedException {
        filter(host, "output", "tcp dport " + PORT + " reject with tcp reset");
    }

    /** The host loses as many of the packets that arrive. */
    void dropPackets(int host, int percent) throws IOException, InterruptedException {
        filter(host, "input", "numgen random mod 100 < " + percent + " drop");
    }

    /** The host loses all packets from another one that are larger than this, as behind some tunnels. */
    void dropLargePackets(int host, int from, int bytes) throws IOException, InterruptedException {
        filter(host, "input", "ip saddr " + address(from) + " ip length > " + bytes + " drop");
    }

    private void filter(int host, String hook, String rule) throws IOException, InterruptedException {
        run("""
                ip netns exec %1$s nft -f - <<END
                add table ip faults
                add chain ip faults %2$s { type filter hook %2$s priority 0; }
                add rule ip faults %2$s %3$s
                END
                """.formatted(namespace(host), hook, rule));
    }

    /** Ends what the host's firewall does. */
    void allowAll(int host) throws IOException, InterruptedException {
        run("ip netns exec %s nft flush ruleset".formatted(namespace(host)));
    }

    /** Ends all processes on the hosts, and removes the network. */
    @Override
    public void close() throws IOException, InterruptedException {
        run("""
                for one in $(ip netns list | grep -o '^%s[^ ]*'); do
                    ip netns pids $one | xargs -r kill -9
                    ip netns delete $one
                done
                """.formatted(name));
    }

    /** Returns what the command prints. */
    private static String run(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", PATH + command)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException(output + " (" + command.strip() + ")");
        }
        return output;
    }
}
