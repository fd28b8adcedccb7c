package org.consort.launcher.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.host.admission.discovery.Discovery;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.context.SeedSources;
import org.consort.launcher.client.DataLocation;
import org.consort.launcher.client.EtcFolder;
import org.consort.node.GroupConfiguration;
import org.consort.spi.Settings;

/**
 * The node that is checked, as its files describe it.
 *
 * @param home the node's home folder
 * @param data the node's data directory
 * @param name the node's name
 * @param runs whether the node's container is running
 * @param groups the configured groups
 * @param transports the configured transports, by the names that groups use for them
 * @param http the port of the HTTP API; empty if none is configured
 */
record CheckedNode(
        Path home,
        Path data,
        String name,
        boolean runs,
        List<Group> groups,
        Map<String, Port> transports,
        Optional<Port> http) {

    private static final String HTTP = "org.consort.http";

    /**
     * A group in the node's configuration.
     *
     * @param file the configuration's PID
     * @param seeds the seeds as the node would resolve them now
     */
    record Group(String file, Map<String, String> settings, Discovery.Found seeds) {
        static Group of(String file, Map<String, String> settings) {
            List<String> seeds = configuredSeeds(settings);
            // Ignore invalid seeds here, because the check of the settings reports them.
            List<String> valid = SeedSources.syntaxError(seeds).isEmpty() ? seeds : List.of();
            return new Group(file, settings, Discovery.find(valid, List.of(), JvmEnvironment::resolve));
        }

        String name() {
            return settings.getOrDefault("name", "");
        }

        /** Whether members have to authenticate. */
        boolean isProtected() {
            return !settings.getOrDefault("security", "none").equalsIgnoreCase("none");
        }

        String transport() {
            return settings.getOrDefault("transport", "tcp");
        }

        /**
         * Returns true if the seeds are a fixed list, so that the first seed bootstraps the group. If seeds are looked
         * up, their order has no meaning.
         */
        boolean hasFixedSeeds() {
            return !SeedSources.looksUp(configuredSeeds(settings));
        }

        /** The addresses of the seeds, without those on other transports. */
        List<String> addresses() {
            return seeds.addresses().stream()
                    .filter(seed -> !seed.contains("@") || seed.startsWith(transport() + "@"))
                    .map(seed -> seed.substring(seed.indexOf('@') + 1))
                    .distinct()
                    .toList();
        }

        private static List<String> configuredSeeds(Map<String, String> settings) {
            return Settings.items(settings.getOrDefault("seeds", ""));
        }
    }

    /**
     * A transport in the node's configuration.
     *
     * @param file the configuration's PID
     */
    record Port(String file, String type, Map<String, String> settings) {
        String host() {
            return settings.getOrDefault("bind", "127.0.0.1");
        }

        /** Returns true if the transport uses UDP rather than TCP. */
        boolean usesUdp() {
            return type.equals("aeron");
        }

        int number() {
            String port = settings.getOrDefault("port", usesUdp() ? "7900" : "7800");
            return port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0;
        }

        /** Returns the address at which other nodes connect to this node. */
        String address() {
            String advertised = settings.getOrDefault("advertised", host());
            return advertised.matches(".*[^:]:\\d+") ? advertised : advertised + ":" + number();
        }

        /** Returns true if an address refers to this port, however the address is written. May query a name server. */
        boolean isAt(String address) {
            return address.equals(address()) || isSame(address, address()) || isSame(address, host() + ":" + number());
        }

        private static boolean isSame(String address, String own) {
            int colon = address.lastIndexOf(':');
            if (colon <= 0 || !own.endsWith(address.substring(colon))) {
                return false;
            }
            try {
                InetAddress dialed = InetAddress.getByName(address.substring(0, colon));
                InetAddress listening = InetAddress.getByName(own.substring(0, own.lastIndexOf(':')));
                return listening.isAnyLocalAddress()
                        ? dialed.isLoopbackAddress() || NetworkInterface.getByInetAddress(dialed) != null
                        : dialed.equals(listening);
            } catch (IOException e) {
                // Ignore an unknown host name here, because the probe of that address reports it.
                return false;
            }
        }
    }

    /**
     * Whether the node has a log, a saved state or a backup of this group on disk. Such a node does not depend on the
     * first seed.
     */
    boolean hasState(Group group) {
        return DataLocation.hasState(data.resolve("log-" + group.name()));
    }

    private static Path dataDirectory(EtcFolder etc, boolean runs) {
        try {
            return new DataLocation(etc.home()).directory(runs);
        } catch (IOException e) {
            // Assume the default here, because FileChecks reports the mistake in container.properties.
            return etc.home().resolve("data");
        }
    }

    private static Map<String, String> withLastStack(Map<String, String> configured, Path data) {
        try {
            return GroupConfiguration.atStart(configured, data);
        } catch (IllegalArgumentException e) {
            // Ignore the invalid settings here, because FileChecks reports them.
            return configured;
        }
    }

    /** Resolves relative paths against the home, which is the container's working directory. */
    private static void resolvePaths(Map<String, String> settings, Path home) {
        for (String key : List.of("security.secrets", "tls.keystore", "tls.truststore", "tls.password")) {
            settings.computeIfPresent(key, (name, value) -> home.resolve(value).toString());
        }
    }

    static CheckedNode of(Path home, Optional<ProcessHandle> process) throws IOException {
        EtcFolder etc = new EtcFolder(home);
        Path data = dataDirectory(etc, process.isPresent());
        List<Group> groups = new ArrayList<>();
        for (String file : etc.startingWith("org.consort.group-")) {
            Map<String, String> settings = new TreeMap<>(withLastStack(etc.read(file), data));
            resolvePaths(settings, home);
            groups.add(Group.of(file, settings));
        }
        Map<String, Port> transports = new TreeMap<>();
        for (String file : etc.startingWith("org.consort.transport.")) {
            Map<String, String> settings = etc.read(file);
            resolvePaths(settings, home);
            String type = file.substring("org.consort.transport.".length()).replaceFirst("-.*", "");
            transports.put(settings.getOrDefault("name", type), new Port(file, type, settings));
        }
        String name = etc.read("org.consort.node").getOrDefault("name", "");
        Optional<Port> http = Optional.empty();
        if (etc.startingWith(HTTP).contains(HTTP)) {
            Map<String, String> settings = etc.read(HTTP);
            Map<String, String> port = Map.of(
                    "bind", settings.getOrDefault("host", "127.0.0.1"), "port", settings.getOrDefault("port", "7880"));
            http = Optional.of(new Port(HTTP, "http", port));
        }
        return new CheckedNode(
                home, data, name, process.isPresent(), List.copyOf(groups), Map.copyOf(transports), http);
    }
}
