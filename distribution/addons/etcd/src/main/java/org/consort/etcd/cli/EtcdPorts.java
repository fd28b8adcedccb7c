package org.consort.etcd.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.internal.ClientConnection;
import org.consort.launcher.client.ApiClient;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.sandbox.FrontEnd;
import org.consort.launcher.sandbox.Sandbox;
import org.consort.launcher.sandbox.SandboxMember;

/**
 * Makes a sandbox serve etcd clients, for {@code consort etcd}.
 *
 * @param ports the etcd port of each member
 * @param folder the folder of the members' homes
 */
record EtcdPorts(List<Integer> ports, Path folder) implements FrontEnd {

    private static final String FILE = "org.consort.etcd";
    private static final String DEFAULT_PORTS = "2379,22379,32379";
    private static final String TOKENS = "etcd-tokens";
    private static final int TOKEN_BYTES = 32;

    /**
     * Returns the ports from the option {@code --ports} if it is given, otherwise the ports of the existing members, or
     * the default ports if there are no members yet.
     */
    static EtcdPorts of(Optional<String> option, Path folder, List<SandboxMember> existing) throws IOException {
        List<String> known = new ArrayList<>();
        for (SandboxMember member : existing) {
            known.add(Optional.ofNullable(member.etc().read(FILE).get("port"))
                    .orElseThrow(() -> new IOException(member.home() + " has no port in etc/" + FILE
                            + ".cfg, so 'consort etcd' has not created it: choose another --folder")));
        }
        checkComplete(existing);
        List<String> words = List.of(option.orElse(known.isEmpty() ? DEFAULT_PORTS : String.join(",", known))
                .strip()
                .split("\\s*,\\s*", -1));
        if (words.size() > Sandbox.MOST_MEMBERS
                || words.stream().distinct().count() < words.size()
                || !words.stream()
                        .allMatch(word -> word.matches("[1-9]\\d{0,4}") && Integer.parseInt(word) <= 65_535)) {
            throw new IllegalArgumentException(
                    "--ports must be 1 to " + Sandbox.MOST_MEMBERS + " different ports, such as " + DEFAULT_PORTS);
        }
        if (!known.isEmpty() && !known.equals(words)) {
            throw new IllegalArgumentException("these nodes already have the ports " + String.join(",", known)
                    + ": omit --ports, or choose another --folder");
        }
        return new EtcdPorts(words.stream().map(Integer::valueOf).toList(), folder);
    }

    /**
     * Checks that the home of every static member still exists. A new home that replaced a deleted one would vote
     * without knowing the promises that the old member has made.
     */
    private static void checkComplete(List<SandboxMember> existing) throws IOException {
        for (SandboxMember member : existing) {
            for (String name : member.etc()
                    .read(SandboxMember.GROUP_FILE)
                    .getOrDefault("static.members", member.name())
                    .split("\\s*,\\s*", -1)) {
                if (existing.stream().noneMatch(each -> each.name().equals(name))) {
                    throw new IOException(
                            "the home " + member.home().resolveSibling(name)
                                    + " is missing. Put it back, or start the other nodes with"
                                    + " 'consort start --home DIR'; see \"A node never comes back\" in docs/operations/durable-groups.md");
                }
            }
        }
    }

    /**
     * Checks that the ports of the stopped members are free. Clients expect exactly these ports, so a port that is in
     * use cannot be replaced with another.
     */
    @Override
    public void checkFree(List<SandboxMember> members) throws IOException {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).process().isEmpty()) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), ports.get(i)));
                } catch (IOException e) {
                    throw new IOException("cannot listen on port " + ports.get(i) + ": " + e.getMessage()
                            + ". Stop the program that has it, or choose others with --ports");
                }
            }
        }
    }

    /**
     * Configures a new member with its etcd port and with etcd's durability guarantee: an acknowledged write is on the
     * disks of a majority of all members.
     */
    @Override
    public void configure(SandboxMember member, List<SandboxMember> members) throws IOException {
        String names =
                String.join(", ", members.stream().map(SandboxMember::name).toList());
        member.etc()
                .set(
                        SandboxMember.GROUP_FILE,
                        Map.of(
                                "protocol",
                                "quorum",
                                "quorum.storage",
                                "durable",
                                "policy",
                                "static",
                                "static.members",
                                names));
        member.etc().set(FILE, Map.of("port", String.valueOf(ports.get(members.indexOf(member)))));
        if (!ClientConnection.isOwnerVisible()) {
            giveToken(member, members.get(0));
        }
    }

    /** Gives a member the first member's token, for systems on which even the node's own user has to log in. */
    private static void giveToken(SandboxMember member, SandboxMember first) throws IOException {
        if (member.equals(first)) {
            byte[] token = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(token);
            Files.writeString(
                    Files.createFile(
                            member.home().resolve(TOKENS),
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                    "first = " + HexFormat.of().formatHex(token) + "\n");
        } else {
            Files.copy(first.home().resolve(TOKENS), member.home().resolve(TOKENS), StandardCopyOption.COPY_ATTRIBUTES);
        }
        member.etc().set(FILE, Map.of("credentials", TOKENS));
    }

    /** Waits until every node answers linearizable reads. */
    @Override
    public void await(Duration wait) throws IOException {
        for (int port : ports) {
            if (!ContainerProcess.await(wait, () -> isHealthy(port))) {
                throw new IOException("port " + port + " does not serve etcd clients after " + wait.toSeconds()
                        + " s. The nodes are still running; 'consort status --home DIR' shows the cause");
            }
        }
    }

    private static boolean isHealthy(int port) {
        try {
            return !new ApiClient("127.0.0.1:" + port).get("/health").isEmpty();
        } catch (IOException e) {
            // The port is not open yet.
            return false;
        }
    }

    @Override
    public List<String> examples() {
        String endpoints =
                String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
        Path tokens = folder.resolve("a").resolve(TOKENS);
        return List.of(
                "export ETCDCTL_ENDPOINTS=" + endpoints
                        + (Files.exists(tokens) ? " ETCDCTL_USER=me:$(sed 's/.* //' '" + tokens + "')" : ""),
                "etcdctl put greeting hello",
                "etcdctl get greeting",
                "etcdctl endpoint status -w table");
    }
}
