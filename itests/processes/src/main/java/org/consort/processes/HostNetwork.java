package org.consort.processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A virtual network of hosts, numbered from 1, into which tests can inject faults. Each host is a Linux network
 * namespace, and an additional namespace contains the switches that connect the hosts. No traffic leaves these
 * namespaces. Requires root, {@code ip}, {@code nsenter}, {@code nft} and {@code tc}.
 */
public final class HostNetwork {

    public static final int PORT = 7800;

    /**
     * A shell prefix that extends the path, because Debian installs the network commands in directories that are not on
     * every user's path.
     */
    private static final String PATH = "PATH=$PATH:/usr/sbin:/sbin; ";

    /** The common prefix of the names of all namespaces. */
    private final String name =
            "consort-" + ProcessHandle.current().pid() + "-" + Long.toString(System.nanoTime(), Character.MAX_RADIX);

    private final String switches = name + "-switches";

    private final int size;
    private final List<ProcessHandle> relays = new ArrayList<>();
    private volatile boolean isClosed;

    HostNetwork(int size) throws IOException, InterruptedException {
        this.size = size;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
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

    public int size() {
        return size;
    }

    public static String address(int host) {
        return "10.99.0." + host;
    }

    /** Returns the command prefix that runs a command in this host's namespace. */
    List<String> prefix(int host) {
        // Unlike "ip netns exec", this keeps /sys, where the JVM finds its limits.
        return List.of("nsenter", "--net=/var/run/netns/" + namespace(host));
    }

    private String namespace(int host) {
        return name + "-" + host;
    }

    // ---- powering hosts off and on

    /**
     * Simulates a power failure: kills all processes on the host and removes it. The host is disconnected first, so the
     * other hosts get no notice.
     */
    public void powerOff(int host) throws IOException, InterruptedException {
        disconnect(host);
        run("""
                ip netns pids %1$s | xargs -r kill -9
                ip -n %2$s link delete host%3$d && ip netns delete %1$s
                """.formatted(namespace(host), switches, host));
    }

    /**
     * Creates the host and connects it to the main switch. After a {@code powerOff}, the host has none of its earlier
     * connections.
     */
    public void powerOn(int host) throws IOException, InterruptedException {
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

    // ---- faults of the network links

    public void disconnect(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d down".formatted(switches, host));
    }

    public void connect(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d master main up".formatted(switches, host));
    }

    /**
     * Moves the host to the second switch, where it can reach only other hosts that were moved there. {@link #connect}
     * moves it back.
     */
    public void moveToOtherSwitch(int host) throws IOException, InterruptedException {
        run("ip -n %s link set host%d master other".formatted(switches, host));
    }

    /** Limits how fast the host can receive. */
    public void limitRate(int host, int kilobitsPerSecond) throws IOException, InterruptedException {
        run("tc -n %s qdisc replace dev host%d root tbf rate %dkbit burst 16kb latency 200ms"
                .formatted(switches, host, kilobitsPerSecond));
    }

    /** Limits how fast the host can send. */
    public void limitUplink(int host, int megabitsPerSecond) throws IOException, InterruptedException {
        run("tc -n %s qdisc replace dev eth0 root tbf rate %dmbit burst 128kb latency 20ms"
                .formatted(namespace(host), megabitsPerSecond));
    }

    public void removeRateLimit(int host) throws IOException, InterruptedException {
        run("tc -n %s qdisc delete dev host%d root".formatted(switches, host));
    }

    /**
     * Delays every packet from now on, and drops the given percentage of packets. A process on each host relays the
     * packets, which requires {@code python3} and limits the throughput.
     */
    public void degrade(Duration delay, double lossPercent) throws IOException, InterruptedException {
        String script;
        try (InputStream in = Objects.requireNonNull(HostNetwork.class.getResourceAsStream("slow-link.py"))) {
            script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (int host = 1; host <= size; host++) {
            Program relay =
                    Program.of(prefix(host), "python3", "-c", script, address(host), delay.toMillis(), lossPercent);
            relays.add(ProcessHandle.of(
                            Long.parseLong(relay.run().expect(0).output().strip()))
                    .orElseThrow());
        }
    }

    Stream<ProcessHandle> relays() {
        return relays.stream();
    }

    /** Returns the number of bytes that the switch has sent to the host. */
    public long sentBytes(int host) throws IOException, InterruptedException {
        return Long.parseLong(
                run("ip netns exec %s cat /sys/class/net/host%d/statistics/tx_bytes".formatted(switches, host)));
    }

    /**
     * Makes the switch silently drop a host's IP packets until {@link #heal}.
     *
     * @param direction {@code in} for packets to the host, {@code out} for packets from the host, or {@code both}
     */
    public void cut(int host, String direction) throws IOException, InterruptedException {
        String in = "ip daddr " + address(host) + " drop;";
        String out = "ip saddr " + address(host) + " drop;";
        String rules = switch (direction) {
            case "in" -> in;
            case "out" -> out;
            case "both" -> in + out;
            default -> throw new IllegalArgumentException("drop=" + direction + ": in, out or both is needed");
        };
        run("ip netns exec %s nft 'table bridge cut { chain forward { type filter hook forward priority 0; %s }; }'"
                .formatted(switches, rules));
    }

    public void heal() throws IOException, InterruptedException {
        run("ip netns exec %s nft delete table bridge cut".formatted(switches));
    }

    // ---- firewalls

    /**
     * Makes the host's firewall reject incoming connections to the group port with a TCP reset, including established
     * connections.
     */
    public void rejectConnectionsTo(int host) throws IOException, InterruptedException {
        filter(host, "input", "tcp dport " + PORT + " reject with tcp reset");
    }

    /**
     * Makes the host's firewall reject outgoing connections to the group port of other hosts with a TCP reset,
     * including established connections.
     */
    public void rejectConnectionsFrom(int host) throws IOException, InterruptedException {
        filter(host, "output", "tcp dport " + PORT + " reject with tcp reset");
    }

    /** Makes the host drop this percentage of incoming packets at random. */
    public void dropPackets(int host, int percent) throws IOException, InterruptedException {
        filter(host, "input", "numgen random mod 100 < " + percent + " drop");
    }

    /**
     * Makes the host drop all packets from the host {@code from} that are larger than the given size, as happens behind
     * some tunnels.
     */
    public void dropLargePackets(int host, int from, int bytes) throws IOException, InterruptedException {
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

    /** Removes the host's firewall rules. */
    public void allowAll(int host) throws IOException, InterruptedException {
        run("ip netns exec %s nft flush ruleset".formatted(namespace(host)));
    }

    /** Ends all processes on the hosts, and removes the network. */
    void close() {
        if (isClosed) {
            return;
        }
        try {
            run("""
                for one in $(ip netns list | grep -o '^%s[^ ]*'); do
                    ip netns pids $one | xargs -r kill -9
                    ip netns delete $one
                done
                """.formatted(name));
            isClosed = true;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot remove the namespaces " + name, e);
        }
    }

    /** Runs a shell command and returns its output. */
    private static String run(String command) throws IOException, InterruptedException {
        Program.Result result = Program.of("/bin/sh", "-c", PATH + command).run();
        if (result.code() != 0) {
            throw new IOException(result.output() + command + ": network namespaces need root, ip, nft and tc");
        }
        return result.output().strip();
    }
}
