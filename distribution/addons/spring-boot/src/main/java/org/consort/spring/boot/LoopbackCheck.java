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

/** Refuses a node that only its own machine can reach, if its seeds are elsewhere. It would wait for ever. */
final class LoopbackCheck {

    private LoopbackCheck() {}

    /** @throws ConsortPropertyException if the transport listens on loopback, and one of its seeds does not */
    static void check(String transport, Map<String, String> settings, List<String> seeds) {
        String bind = settings.getOrDefault("bind", "127.0.0.1");
        // A proxy on this machine may pass connections on.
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
            // The file may be written later. Until then, the status names it.
            return Stream.empty();
        }
    }

    /** A name that is not known yet is that of a service, or of another machine. */
    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
