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
 * How a group's stack has moved away from this node's configuration. Any member can change the stack, and nobody
 * rewrites the configuration. So only its edits count: a line that still says {@code protocol = ring} must not undo a
 * change to a durable quorum, at the next edit or at a restart. See ADR 66.
 *
 * @param configured the last version of the configuration whose edits of the stack are dealt with
 * @param current the same with the stack that the group runs on, and with the seeds on their transports
 */
record StackRecord(Map<String, String> configured, Map<String, String> current) {

    StackRecord runningOn(ProtocolStack stack) {
        return new StackRecord(configured, GroupConfiguration.withStack(current, stack));
    }

    StackRecord withSecurityOf(Map<String, String> version) {
        return new StackRecord(configured, GroupConfiguration.withSecurity(current, version));
    }

    /** Whether a node that had only the configuration would start differently. */
    boolean differs() {
        return !GroupConfiguration.hasStack(configured, GroupConfiguration.stack(current))
                || !namedSeeds(configured).equals(namedSeeds(current));
    }

    /**
     * A three-way merge: returns the next version, with the current values for the keys of the stack that it has not
     * edited.
     *
     * @param isMember whether the edit is for the running group. Another transport then leaves the seeds where they are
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

        List<String> seeds = new ArrayList<>(namedSeeds(next));
        if (isMember || value(merged, "transport").equals(value(current, "transport"))) {
            for (int i = 0; i < seeds.size(); i++) {
                int known = seeds(configured).indexOf(seeds(next).get(i));
                seeds.set(i, known < 0 ? seeds.get(i) : namedSeeds(current).get(known));
            }
        }
        return GroupConfiguration.withSeeds(merged, seeds);
    }

    /** A missing line never changes a running group: the file may be half written, and the defaults are not durable. */
    private boolean isEdited(Map<String, String> next, String key, boolean isMember) {
        String line = next.getOrDefault(key, "");
        return line.isEmpty()
                ? !isMember && !value(next, key).equals(value(configured, key))
                : !line.equals(configured.get(key));
    }

    /** The same running stack, relative to another version of the configuration. */
    StackRecord relativeTo(Map<String, String> version) {
        return new StackRecord(version, merge(version, true)).runningOn(GroupConfiguration.stack(current));
    }

    static Path file(Path data, String group) {
        return data.resolve("stack-" + group + ".properties");
    }

    /** @throws IllegalArgumentException if the file is damaged or can't be read */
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

    /** Replaces the file atomically. It exists only while this record {@link #differs}. */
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
