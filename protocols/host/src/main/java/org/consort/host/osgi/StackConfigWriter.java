package org.consort.host.osgi;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.jspecify.annotations.Nullable;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/**
 * Writes the stack that a group runs on to the group's configuration: to the file that the configuration came from, whose comments are kept, or to
 * Config Admin if there is no file. Whatever it writes comes back as a change of the configuration; {@link #isOwn} recognises that.
 *
 * <p>It never writes to both: the watcher of the file could then write the file's old content to Config Admin again after the group has changed
 * once more, and that would look like a request to change back.
 */
final class StackConfigWriter {

    private static final String FILE = "felix.fileinstall.filename";
    /** Keeps comments unchanged, whatever their encoding. */
    private static final Charset ANY_BYTES = StandardCharsets.ISO_8859_1;

    private static final long ECHO_NANOS = 10_000_000_000L;

    private record Written(ProtocolStack stack, long atNanos) {}

    private final ConfigurationAdmin admin;
    private final String pid;
    private final List<Written> written = new ArrayList<>();

    StackConfigWriter(ConfigurationAdmin admin, String pid) {
        this.admin = admin;
        this.pid = pid;
    }

    /** Whether a configuration that has just arrived only repeats what was written here a moment ago. Must be asked once for each. */
    synchronized boolean isOwn(ProtocolStack stack) {
        long now = System.nanoTime();
        written.removeIf(each -> now - each.atNanos() > ECHO_NANOS);
        for (int i = 0; i < written.size(); i++) {
            if (written.get(i).stack().equals(stack)) {
                written.subList(0, i + 1).clear();
                return true;
            }
        }
        return false;
    }

    private synchronized void remember(ProtocolStack stack) {
        written.add(new Written(stack, System.nanoTime()));
    }

    /**
     * Writes a stack.
     *
     * @param before what the configuration says now, or said before somebody changed the stack in it
     * @param force whether to write even if {@code before} has this stack already
     * @return what the configuration says afterwards
     */
    GroupSettings writeStack(GroupSettings before, ProtocolStack stack, boolean force) throws IOException {
        GroupSettings after = ConfiguredStack.with(before, stack);
        if (after.equals(before) && !force) {
            return before;
        }
        Map<String, String> set = new TreeMap<>();
        set.put("protocol", after.protocol());
        set.put("transport", after.transport());
        Optional.ofNullable(after.settings().get("security")).ifPresent(level -> set.put("security", level));
        if (!after.seeds().equals(before.seeds())) {
            set.put("seeds", String.join(", ", after.seeds()));
        }
        stack.settings().forEach((key, value) -> set.put(stack.protocol() + "." + key, value));
        Predicate<String> gone = key -> key.startsWith(stack.protocol() + ".") && !set.containsKey(key);
        Configuration configuration = admin.getConfiguration(pid, null);
        Dictionary<String, Object> present = configuration.getProperties();
        if (present != null) {
            remember(stack);
            if (!isWritten(present.get(FILE), set, gone)) {
                update(configuration, present, set, gone);
            }
        }
        return after;
    }

    /** Writes the file, whose watcher updates Config Admin. False if there is no file, or if it says the same already. */
    private static boolean isWritten(@Nullable Object file, Map<String, String> set, Predicate<String> gone)
            throws IOException {
        return file != null
                && String.valueOf(file).endsWith(".cfg")
                && write(Path.of(URI.create(String.valueOf(file))), set, gone);
    }

    private static void update(
            Configuration configuration,
            Dictionary<String, Object> present,
            Map<String, String> set,
            Predicate<String> gone)
            throws IOException {
        Dictionary<String, Object> next = new Hashtable<>();
        Collections.list(present.keys()).stream()
                .filter(key -> !gone.test(key))
                .forEach(key -> next.put(key, present.get(key)));
        set.forEach(next::put);
        configuration.update(next);
    }

    /** Replaces the file atomically: a reader must never see half of it. */
    private static boolean write(Path file, Map<String, String> set, Predicate<String> gone) throws IOException {
        // A byte order mark would hide the first key.
        List<String> lines = Files.readString(file, ANY_BYTES)
                .replaceFirst("^\u00ef\u00bb\u00bf", "")
                .lines()
                .toList();
        List<String> next = CfgFile.changed(lines, set, gone);
        if (next.equals(lines)) {
            return false;
        }
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Files.write(beside, next, ANY_BYTES);
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return true;
    }
}
