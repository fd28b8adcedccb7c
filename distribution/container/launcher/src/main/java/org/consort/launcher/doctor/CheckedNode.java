package org.consort.launcher.doctor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.launcher.client.EtcFolder;
import org.consort.node.GroupConfiguration;
import org.consort.spi.Settings;

/**
 * The node that is checked, as its files describe it.
 *
 * @param home its folder
 * @param name the node's
 * @param runs whether its container runs
 * @param groups that are configured
 * @param transports by the names that groups use for them
 * @param http the port of its HTTP API; empty if none is configured
 */
record CheckedNode(
        Path home, String name, boolean runs, List<Group> groups, Map<String, Port> transports, Optional<Port> http) {

    private static final String HTTP = "org.consort.http";

    /**
     * A group of its configuration.
     *
     * @param file the configuration's PID
     */
    record Group(String file, Map<String, String> settings) {
        String name() {
            return settings.getOrDefault("name", "");
        }

        /** Whether members have to authenticate. */
        boolean isProtected() {
            return !settings.getOrDefault("security", "none").equals("none");
        }

        String transport() {
            return settings.getOrDefault("transport", "tcp");
        }

        List<String> seeds() {
            return Settings.items(settings.getOrDefault("seeds", ""));
        }
    }

    /**
     * A transport of its configuration.
     *
     * @param file the configuration's PID
     */
    record Port(String file, String type, Map<String, String> settings) {
        String host() {
            return settings.getOrDefault("bind", "127.0.0.1");
        }

        /** Whether it uses UDP rather than TCP. */
        boolean usesUdp() {
            return type.equals("aeron");
        }

        int number() {
            String port = settings.getOrDefault("port", usesUdp() ? "7900" : "7800");
            return port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0;
        }

        /** The address that other nodes dial. */
        String address() {
            String advertised = settings.getOrDefault("advertised", host());
            return advertised.matches(".*[^:]:\\d+") ? advertised : advertised + ":" + number();
        }
    }

    /**
     * Whether the node has a log of this group on disk. It then waits for other nodes with logs, and founds no group.
     */
    boolean hasLog(Group group) {
        String[] files =
                home.resolve("data/log-" + group.name()).toFile().list((folder, name) -> name.endsWith(".snapshot"));
        return files != null && files.length > 0;
    }

    private static Map<String, String> withLastStack(Map<String, String> configured, Path home) {
        try {
            return GroupConfiguration.atStart(configured, home.resolve("data"));
        } catch (IllegalArgumentException e) {
            // FileChecks reports it.
            return configured;
        }
    }

    static CheckedNode of(Path home, Optional<ProcessHandle> process) throws IOException {
        EtcFolder etc = new EtcFolder(home);
        List<Group> groups = new ArrayList<>();
        for (String file : etc.startingWith("org.consort.group-")) {
            Map<String, String> settings = new TreeMap<>(withLastStack(etc.read(file), home));
            // The container works in its home.
            settings.computeIfPresent(
                    "security.secrets",
                    (name, value) ->
                            value.isEmpty() ? value : home.resolve(value).toString());
            groups.add(new Group(file, settings));
        }
        Map<String, Port> transports = new TreeMap<>();
        for (String file : etc.startingWith("org.consort.transport.")) {
            Map<String, String> settings = etc.read(file);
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
        return new CheckedNode(home, name, process.isPresent(), List.copyOf(groups), Map.copyOf(transports), http);
    }
}
