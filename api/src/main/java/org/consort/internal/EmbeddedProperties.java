package org.consort.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.consort.MemberId;

/**
 * The rules for the properties {@code consort.*} that are the same in every framework that embeds a node.
 *
 * @param transport the name of the group's transport
 * @param settings the settings of that transport
 * @param invalid creates the exception that the methods throw, from the name of a property and a reason
 */
public record EmbeddedProperties(
        String transport, Map<String, String> settings, BiFunction<String, String, RuntimeException> invalid) {

    private static final String LOOPBACK = "127.0.0.1";

    /**
     * Derives a node's name from its TCP address, which is unique. Throws if the node needs a configured name.
     *
     * @param hasData whether {@code consort.data} is set
     */
    public String defaultNodeName(boolean hasData) {
        String port = settings.getOrDefault("port", "7800");
        String name = settings.getOrDefault("advertised", settings.getOrDefault("bind", LOOPBACK)) + "-" + port;
        if (hasData) {
            throw invalid.apply(
                    "consort.node.name",
                    "it is required with consort.data, because a node finds its files by its name");
        } else if (port.equals("0") || name.length() > MemberId.NAME_LIMIT || !transport.equals("tcp")) {
            throw invalid.apply(
                    "consort.node.name", "it is required, because this node's TCP address can't serve as its name");
        }
        return name.replaceAll("[^\\w.-]", "-");
    }

    /**
     * Throws if a seed is malformed, or if it is on another machine while this node listens only on a loopback address.
     * Such a node would wait for its group forever.
     */
    public void checkSeeds(List<String> seeds) {
        for (String seed : seeds) {
            if (!seed.matches(".+:\\d+|(.+@)?file:.+")) {
                throw invalid.apply(
                        "consort.group.seeds", "'" + seed + "' is not HOST:PORT, dns:HOST:PORT or file:/PATH");
            }
        }
        String bind = settings.getOrDefault("bind", LOOPBACK);
        // If both 'bind' and 'advertised' are set, a proxy on this machine may be forwarding connections to the
        // loopback address.
        if (settings.keySet().containsAll(List.of("bind", "advertised")) || !isLoopback(bind)) {
            return;
        }
        for (String seed : seeds) {
            if (hosts(seed.replaceFirst("^[^@/]+@", "")).anyMatch(host -> !isLoopback(host))) {
                throw invalid.apply(
                        "consort.transports." + transport + ".bind",
                        "this instance listens on " + bind + ", where the instances at the seed '" + seed
                                + "' can't reach it. Set this machine's address, on Kubernetes the pod's IP");
            }
        }
    }

    private static Stream<String> hosts(String seed) {
        if (!seed.startsWith("file:")) {
            return Stream.of(seed.replaceFirst("^dns:", "").replaceFirst(":\\d+$", ""));
        }
        try {
            return Files.readAllLines(Path.of(seed.substring("file:".length())), StandardCharsets.ISO_8859_1).stream()
                    .map(line -> line.replaceAll("#.*|[^!-~]", ""))
                    .filter(line -> !line.isEmpty())
                    .map(line -> line.replaceFirst(":\\d+$", ""));
        } catch (IOException e) {
            // The seeds file may be written later. Until then, the group's status reports the missing file.
            return Stream.empty();
        }
    }

    /**
     * Returns true if the host resolves to a loopback address. A name that cannot be resolved yet is assumed to belong
     * to a service or to another machine.
     */
    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
