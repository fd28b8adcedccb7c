package org.consort.spring.boot;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Rejects a node that listens only on the loopback address if its seeds are on other machines. Such a node would wait
 * for its group forever.
 */
final class LoopbackCheck {

    private LoopbackCheck() {}

    /**
     * Checks that the machines at the seeds can reach this node.
     *
     * @throws ConsortPropertyException if the transport listens on a loopback address, and one of the seeds is not a
     *     loopback address
     */
    static void check(String transport, Map<String, String> settings, List<String> seeds) {
        String bind = settings.getOrDefault("bind", "127.0.0.1");
        // If both 'bind' and 'advertised' are set, a proxy on this machine may be forwarding connections to the
        // loopback address.
        if (settings.keySet().containsAll(List.of("bind", "advertised")) || !isLoopback(bind)) {
            return;
        }
        for (String seed : seeds) {
            if (hosts(seed.replaceFirst("^[^@/]+@", "")).anyMatch(host -> !isLoopback(host))) {
                throw new ConsortPropertyException(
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
