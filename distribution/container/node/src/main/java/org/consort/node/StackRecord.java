package org.consort.node;

import static org.consort.node.GroupConfiguration.DEFAULT_STACK;
import static org.consort.node.GroupConfiguration.namedSeeds;
import static org.consort.node.GroupConfiguration.seeds;
import static org.consort.node.GroupConfiguration.value;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.ProtocolStack;
import org.consort.host.base.runtime.PrivateDirectory;
import org.consort.spi.Settings;

/**
 * Records how a group's running stack differs from this node's configuration. Any member can change the stack, and the
 * configuration is never rewritten automatically. Only edits of the configuration therefore count: an unchanged line
 * {@code protocol = ring} must not undo a switch to a durable quorum, either at the next edit or at a restart. See ADR
 * 66.
 *
 * @param configured the last version of the configuration whose edits of the stack have been processed
 * @param current that version with the stack that the group runs on, and with each seed assigned to its transport
 */
record StackRecord(Map<String, String> configured, Map<String, String> current) {

    StackRecord runningOn(ProtocolStack stack) {
        return new StackRecord(configured, GroupConfiguration.withStack(current, stack));
    }

    StackRecord withSecurityOf(Map<String, String> version) {
        return new StackRecord(configured, GroupConfiguration.withSecurity(current, version));
    }

    /**
     * Returns true if a node would start with a different stack or different seeds if it had only the configuration and
     * not this record.
     */
    boolean differs() {
        return !GroupConfiguration.hasStack(configured, GroupConfiguration.stack(current))
                || !namedSeeds(configured).equals(namedSeeds(current));
    }

    /**
     * Performs a three-way merge. Returns the next version of the configuration, in which each stack key that was not
     * edited has its current running value.
     *
     * @param isMember whether the edit applies to a running group. In that case, a change of the transport leaves the
     *     seeds on their previous transport
     */
    Map<String, String> merge(Map<String, String> next, boolean isMember) {
        Map<String, String> merged = new TreeMap<>(next);
        Stream<String> keys = DEFAULT_STACK.keySet().stream();
        boolean isSelected = isEdited(next, "protocol", isMember);
        String protocol = value(current, "protocol");
        if (!isSelected || value(next, "protocol").equals(protocol)) {
            keys = Stream.concat(
                    keys,
                    Stream.concat(next.keySet().stream(), current.keySet().stream())
                            .filter(key -> key.startsWith(protocol + ".") && !(isSelected && next.containsKey(key))));
        }
        keys.filter(key -> !isEdited(next, key, isMember)).forEach(key -> merged.put(key, value(current, key)));
        if (!value(merged, "protocol").equals(value(next, "protocol"))) {
            // The group has left the configured protocol, so that protocol's settings are out of date, not wrong.
            merged.keySet().removeIf(key -> GroupConfiguration.isProtocolKey(next, key));
        }

        List<String> seeds = new ArrayList<>(namedSeeds(next));
        if (isMember || value(merged, "transport").equals(value(current, "transport"))) {
            for (int i = 0; i < seeds.size(); i++) {
                int known = seeds(configured).indexOf(seeds(next).get(i));
                seeds.set(i, known < 0 ? seeds.get(i) : namedSeeds(current).get(known));
            }
        }
        return GroupConfiguration.withSeeds(merged, seeds);
    }

    /**
     * Returns true if the next version has edited a key. A missing line never counts as an edit for a running group,
     * because the file may be half written and the default stack is not durable.
     */
    private boolean isEdited(Map<String, String> next, String key, boolean isMember) {
        String line = next.getOrDefault(key, "");
        return line.isEmpty()
                ? !isMember && !value(next, key).equals(value(configured, key))
                : !line.equals(configured.get(key));
    }

    /** Returns a record of the same running stack, relative to another version of the configuration. */
    StackRecord relativeTo(Map<String, String> version) {
        return new StackRecord(version, merge(version, true)).runningOn(GroupConfiguration.stack(current));
    }

    static Path file(Path data, String group) {
        return data.resolve("stack-" + group + ".properties");
    }

    /**
     * Reads the group's record from the data directory, or returns empty if there is none.
     *
     * @throws IllegalArgumentException if the file is damaged or can't be read
     */
    static Optional<StackRecord> read(Path data, String group) {
        Path file = file(data, group);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            Properties lines = new Properties();
            lines.load(in);
            Map<String, String> values = new TreeMap<>();
            lines.forEach((key, value) -> values.put((String) key, (String) value));
            Settings all = new Settings("", values);
            StackRecord read = new StackRecord(
                    all.under("configured").values(), all.under("current").values());
            if (!read.checksum().equals(values.get("checksum"))) {
                throw new IOException("it is damaged");
            }
            return Optional.of(read);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the group's last stack can't be read from " + file + " (" + e
                            + "): configure the stack that the group runs on, and delete that file",
                    e);
        }
    }

    /**
     * Saves this record by replacing its file atomically. The file is deleted instead unless this record
     * {@link #differs}.
     */
    void write(Path data) throws IOException {
        Path file = file(data, value(configured, "name"));
        if (!differs()) {
            Files.deleteIfExists(file);
            return;
        }
        Properties lines = new Properties();
        configured.forEach((key, value) -> lines.setProperty("configured." + key, value));
        current.forEach((key, value) -> lines.setProperty("current." + key, value));
        lines.setProperty("checksum", checksum());
        PrivateDirectory.create(data);
        Path next = Path.of(file + ".new");
        try (FileOutputStream out = new FileOutputStream(next.toFile());
                FileChannel directory = FileChannel.open(data)) {
            lines.store(out, "The stack that the group last ran on. Do not edit this file.");
            out.getFD().sync();
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            directory.force(true);
        }
    }

    private String checksum() {
        return Integer.toHexString(List.of(configured, current).hashCode());
    }
}
