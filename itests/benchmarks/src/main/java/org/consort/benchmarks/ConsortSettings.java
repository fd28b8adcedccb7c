package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NodeSettings;

/**
 * Builds the settings of a Consort member from the options of a run. An option whose key begins with the transport's
 * name becomes a transport setting. Any other option with a dot in its key becomes a group setting.
 */
public final class ConsortSettings {

    private ConsortSettings() {}

    private static String transport(MemberLocation location) {
        return location.options().text("transport", "tcp");
    }

    public static NodeSettings node(MemberLocation location) {
        String transport = transport(location);
        NodeSettings settings = NodeSettings.named("m" + location.index())
                .with(transport, "bind", location.host())
                .with(transport, "port", String.valueOf(location.port(0)));
        for (Map.Entry<String, String> word : location.options().words().entrySet()) {
            if (word.getKey().startsWith(transport + ".")) {
                settings = settings.with(transport, word.getKey().substring(transport.length() + 1), word.getValue());
            }
        }
        return settings;
    }

    public static GroupSettings group(MemberLocation location, String protocol) throws IOException {
        String[] seeds = IntStream.range(0, location.members())
                .mapToObj(member -> location.address(member, 0))
                .toArray(String[]::new);
        GroupSettings settings = GroupSettings.named("bench").protocol(protocol).seeds(seeds);
        String security = location.options().text("security", "none");
        settings = settings.transport(transport(location)).with("security", security);
        if (!security.equals("none")) {
            settings = settings.with("security.secrets", secrets(location).toString());
        }
        if (location.isolated()) {
            settings = settings.with("security.unprotected", "true");
        }
        if (location.fastDetection()) {
            settings = settings.with("suspicion.timeout.ms", "1000");
        }
        for (Map.Entry<String, String> word : location.options().words().entrySet()) {
            if (word.getKey().indexOf('.') > 0 && !word.getKey().startsWith(transport(location) + ".")) {
                settings = settings.with(word.getKey(), word.getValue());
            }
        }
        return settings;
    }

    /** Writes a secrets file, whose content is the same at every member, and returns its path. */
    private static Path secrets(MemberLocation location) throws IOException {
        Path file = location.folder().resolve("secrets");
        Files.writeString(file, "bench = known to all members of the benchmark");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file;
    }

    /**
     * Returns true if this member knows the leader, which it does not during a Raft election. The underlying statistics
     * can be up to a second old.
     */
    public static boolean knowsLeader(Group group) {
        return group.status().leader().isPresent();
    }

    /** Returns true if this member is the Raft leader or the ring's sequencer. */
    public static boolean isLeader(Group group) {
        return group.status().leader().equals(Optional.of(group.self()));
    }
}
