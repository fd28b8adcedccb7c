package org.consort.launcher.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.SocketErrors;
import org.consort.spi.transport.TransportFactory;

/** Checks whether a node can listen on its port, and which nodes answer at its seeds. */
final class NetworkChecks {

    /**
     * The number of random bits in an incarnation, which consists of the start time in milliseconds followed by these
     * bits.
     */
    private static final int RANDOM_BITS = 16;

    private final CheckedNode node;
    private final List<Finding> found = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    /**
     * The addresses of this node's ports that another process is using. They are probed too, to find out whether that
     * process is another node.
     */
    private final Set<String> taken = new LinkedHashSet<>();

    NetworkChecks(CheckedNode node) {
        this.node = node;
    }

    List<Finding> found() {
        return List.copyOf(found);
    }

    /** Returns the probe results that are not problems, for display. */
    List<String> outcomes() {
        return List.copyOf(outcomes);
    }

    void run() throws IOException, InterruptedException {
        if (!node.runs()) {
            node.transports().values().forEach(port -> tryPort(port, ", and update the seeds on all nodes"));
            node.http().ifPresent(port -> tryPort(port, ""));
        }
        for (CheckedNode.Group group : node.groups()) {
            CheckedNode.Port port = node.transports().get(group.transport());
            // A running container reports invalid settings itself.
            Optional<Finding> invalid = node.runs() ? Optional.empty() : FileChecks.settings(node, group);
            invalid.ifPresent(found::add);
            if (port != null && invalid.isEmpty()) {
                probe(group, port);
            }
        }
    }

    private void tryPort(CheckedNode.Port port, String whereElse) {
        try {
            bind(new InetSocketAddress(port.host(), port.number()), port.usesUdp());
        } catch (IOException | IllegalArgumentException e) {
            boolean isTaken = SocketErrors.isAddressInUse(e);
            if (isTaken) {
                taken.add(port.address());
            }
            found.add(new Finding(
                    "the node can't listen on " + port.host() + ":" + port.number() + ": "
                            + (isTaken ? "another process is using that port" : e.getMessage()),
                    isTaken
                            ? "'ss -" + (port.usesUdp() ? 'u' : 't') + "lnp sport = :" + port.number()
                                    + "' shows which one; stop it, or set another 'port' in etc/" + port.file() + ".cfg"
                                    + whereElse
                            : "set 'bind' in etc/" + port.file() + ".cfg to an address of this machine"));
        }
    }

    private static void bind(InetSocketAddress address, boolean datagrams) throws IOException {
        if (datagrams) {
            new DatagramSocket(address).close();
            return;
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }

    private static Optional<TransportFactory> factory(String type) {
        return ServiceLoader.load(TransportFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.type().equals(type))
                .findFirst();
    }

    private void probe(CheckedNode.Group group, CheckedNode.Port port) throws IOException, InterruptedException {
        group.seeds()
                .missing()
                .forEach((source, why) -> found.add(new Finding(
                        "the seed " + source + " has no addresses: " + why,
                        "make that name or file available, or correct 'seeds' in etc/" + group.file() + ".cfg")));
        Set<String> others = new LinkedHashSet<>(group.addresses());
        others.removeIf(port::isAt);
        if (taken.contains(port.address())) {
            // Probe this node's own address too, because another node may be using the port.
            others.add(port.address());
        }
        Optional<TransportFactory> factory = factory(port.type());
        if (factory.isEmpty()) {
            found.add(new Finding(
                    "no installed bundle provides the transport type '" + port.type() + "'",
                    "put its bundle into deploy/, or rename etc/" + port.file() + ".cfg"));
            return;
        }
        MemberId self = new MemberId(node.name(), System.currentTimeMillis() << RANDOM_BITS);
        Map<String, SeedProbe.Reply> replies;
        try {
            SeedProbe.Result result = SeedProbe.send(factory.get(), port, SeedProbe.request(group, self), others);
            replies = new TreeMap<>(result.replies());
            // A running container reports its certificate itself.
            if (!node.runs()) {
                result.conditions().stream()
                        .map(condition -> new Finding(condition.message(), RunningChecks.RENEW))
                        .filter(finding -> !found.contains(finding))
                        .forEach(found::add);
            }
        } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            found.add(new Finding(
                    String.valueOf(e.getMessage()),
                    "correct etc/" + port.file() + ".cfg or etc/" + group.file() + ".cfg"));
            return;
        }
        replies.forEach((address, reply) -> evaluate(group, address, reply));
        compareSeeds(group, port, replies);
    }

    private void compareSeeds(CheckedNode.Group group, CheckedNode.Port port, Map<String, SeedProbe.Reply> replies) {
        List<String> seeds = group.addresses();
        boolean alone =
                replies.values().stream().allMatch(reply -> reply.refusal().equals(Optional.of(ConnectFailure.NOBODY)));
        boolean first = seeds.isEmpty() || port.isAt(seeds.get(0));
        if (!node.runs()
                && group.hasFixedSeeds()
                && alone
                && !first
                && !node.hasState(group)
                && !"always".equalsIgnoreCase(group.settings().get("bootstrap"))) {
            found.add(new Finding(
                    "no other node of group '" + group.name()
                            + "' is running, and this node would wait for one: only the node at the first seed, "
                            + seeds.get(0) + ", bootstraps the group",
                    "start that node first, or correct 'seeds' in etc/" + group.file()
                            + ".cfg if there is no such node"));
        }
    }

    private void evaluate(CheckedNode.Group group, String address, SeedProbe.Reply reply) {
        reply.member().ifPresent(member -> {
            outcomes.add(member.name() + " at " + address + " answers for group '" + group.name() + "'");
            found.addAll(new AnsweringMember(member, address).compare(node, group));
        });
        reply.refusal().ifPresent(refusal -> {
            String there = "at " + address + " ";
            switch (refusal) {
                case NOBODY -> outcomes.add(there + "nothing is listening");
                case NO_SUCH_GROUP ->
                    outcomes.add(there + "there is a node that is not in group '" + group.name() + "'");
                case SAME_NAME ->
                    found.add(new Finding(
                            there + "there is another node named '" + node.name()
                                    + "', and the group admits only one of them",
                            "give this node a unique name in etc/org.consort.node.cfg"));
                case SILENT ->
                    found.add(new Finding(
                            "no answer from the seed " + address + ": " + reply.why(),
                            "check for a network partition, a firewall, or a hung machine or process. The group may be running there,"
                                    + " so a node that has not joined does not bootstrap a new one. If the machine is permanently gone,"
                                    + " remove it from 'seeds' on those nodes"));
                case NO_ADDRESS ->
                    found.add(new Finding(
                            "in 'seeds', " + reply.why(), "correct 'seeds' in etc/" + group.file() + ".cfg"));
                case INCOMPATIBLE ->
                    found.add(new Finding(
                            "the node at " + address + " is not compatible with this one: " + reply.why(),
                            "use the node's transport port in 'seeds', not its HTTP port; run the same version on both nodes;"
                                    + " and enable TLS on all nodes or on none"));
                case DENIED -> denied(group, address, reply.why());
                case SELF, OTHER_MEMBER -> outcomes.add(there + reply.why());
            }
        });
    }

    private void denied(CheckedNode.Group group, String address, String why) {
        CheckedNode.Port port = node.transports().get(group.transport());
        if (port != null
                && !port.settings().getOrDefault("tls.keystore", "").isBlank()
                && (why.contains("certificate") || why.contains("TLS"))) {
            found.add(new Finding(
                    "no TLS connection to the node at " + address + " is possible: " + why,
                    "check the dates, names and authorities of both nodes' certificates. This node's is "
                            + port.settings().get("tls.keystore") + "; see docs/operations/security-levels.md"));
            return;
        }
        found.add(new Finding(
                "the node at " + address + " denies this node access: "
                        + (group.isProtected()
                                ? "it has a different secret or security level for group '" + group.name() + "'"
                                : "it protects group '" + group.name()
                                        + "' or requires a certificate, and this node has no 'security' setting"),
                "use the same 'security' and secrets in etc/" + group.file()
                        + ".cfg as the other members: see docs/operations/security-levels.md"));
    }
}
