package org.consort.config;

import static org.consort.config.LocalConfiguration.FILE_NAME;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consort.Health.Problem;
import org.consort.config.Observation.Origin;

/** A reconciler in a container that behaves like Felix Config Admin and File Install. */
final class SimulatedNode implements Reconciler.Container {

    static final Selection SELECTION = new Selection(Map.of("pids", "app*"));

    /** What File Install puts in the place of a variable. */
    static final String RESOLVED = "hush";

    final String name;
    final Map<String, Map<String, Object>> files = new TreeMap<>();
    final Map<String, Map<String, Object>> admin = new TreeMap<>();
    final Map<String, byte[]> saved = new TreeMap<>();
    final List<String> log = new ArrayList<>();

    /** The revisions that were written to Config Admin. */
    final List<Object> written = new ArrayList<>();

    Reconciler reconciler;
    BooleanSupplier afterRequest = () -> true;
    Consumer<String> beforeWrite = pid -> {};
    boolean isCutOff;
    boolean isReadOnly;
    private final MemoryHistory group;
    private final Map<String, Integer> writes = new HashMap<>();
    private int run;

    SimulatedNode(String name, MemoryHistory group) {
        this.name = name;
        this.group = group;
        reconciler = newReconciler();
    }

    private Reconciler newReconciler() {
        return new Reconciler(SELECTION, this, "run " + run, (pid, text) -> log.add(pid + ": " + text));
    }

    /** Starts the container again. File Install may read the files before or after the add-on starts. */
    void restart(boolean readsFilesFirst) {
        run++;
        if (readsFilesFirst) {
            files.keySet().forEach(this::load);
        }
        restartAddon();
        if (!readsFilesFirst) {
            files.keySet().forEach(this::touch);
        }
    }

    void restartAddon() {
        reconciler = newReconciler();
        saved.values().forEach(reconciler::load);
        admin.keySet().forEach(pid -> fire(pid, Origin.FOUND));
    }

    void saveFile(String pid, Map<String, Object> lines) {
        if (!lines.equals(files.put(pid, new TreeMap<>(lines)))) {
            writes.merge(pid, 1, Integer::sum);
            // File Install would skip values that a client has just set, and deliver them with the next edit.
            admin.remove(pid);
        }
        touch(pid);
    }

    /** Returns what Karaf's {@code config:edit} shows. */
    Map<String, Object> karafEdit(String pid) {
        Map<String, Object> shown = reconciler
                .inspect(pid, LocalConfiguration::editable)
                .filter(any -> admin.containsKey(pid))
                .orElse(read(pid));
        return shown.containsKey(FILE_NAME) ? new TreeMap<>(files.getOrDefault(pid, Map.of())) : shown;
    }

    /** Does what Karaf's {@code config:update} does. File Install has yet to notice the file. */
    void karafUpdate(String pid, Map<String, Object> lines) {
        files.put(pid, new TreeMap<>(lines));
        writes.merge(pid, 1, Integer::sum);
        load(pid);
        fire(pid, Origin.CLIENT);
    }

    void touch(String pid) {
        if (load(pid)) {
            fire(pid, Origin.FILE);
        }
    }

    private boolean load(String pid) {
        Map<String, Object> read = new TreeMap<>(files.getOrDefault(pid, Map.of()));
        read.replaceAll((key, value) -> value.toString().contains("${") ? RESOLVED : value);
        read.put(FILE_NAME, pid + ".cfg");
        return !read.equals(admin.put(pid, read));
    }

    void removeFile(String pid) {
        files.remove(pid);
        admin.remove(pid);
        fire(pid, Origin.FILE);
    }

    Map<String, Object> read(String pid) {
        return new TreeMap<>(admin.getOrDefault(pid, Map.of()));
    }

    void update(String pid, Map<String, Object> properties) {
        admin.put(pid, new TreeMap<>(properties));
        fire(pid, Origin.CLIENT);
    }

    void set(String pid, String key, Object value) {
        Map<String, Object> properties = read(pid);
        properties.put(key, value);
        update(pid, properties);
    }

    void delete(String pid) {
        admin.remove(pid);
        fire(pid, Origin.CLIENT);
    }

    private void fire(String pid, Origin origin) {
        Optional<FileFacts> file = !read(pid).containsKey(FILE_NAME)
                ? Optional.of(FileFacts.NONE)
                : Optional.ofNullable(files.get(pid))
                        .map(lines -> new FileFacts(
                                lines.hashCode() + " " + writes.get(pid),
                                lines.entrySet().stream()
                                        .filter(line ->
                                                line.getValue().toString().contains("${"))
                                        .map(Map.Entry::getKey)
                                        .collect(Collectors.toSet())));
        reconciler.observe(
                new Observation(pid, origin, Optional.ofNullable(admin.get(pid)).map(HashMap::new), file));
    }

    boolean reconcile() {
        try {
            return reconciler.reconcile(() -> {
                if (isCutOff) {
                    throw new Reconciler.UnavailableException("cut off");
                }
                return group.at(name, afterRequest);
            });
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns what a component would get now. */
    Map<String, Object> effective(String pid) {
        return reconciler.inspect(pid, LocalConfiguration::effective).orElse(Map.of());
    }

    String problems() {
        return reconciler.problems().stream().map(Problem::message).collect(Collectors.joining("\n"));
    }

    @Override
    public void write(String pid, Optional<Map<String, Object>> properties, BooleanSupplier isCurrent)
            throws IOException {
        beforeWrite.accept(pid);
        if (isReadOnly) {
            throw new IOException("read-only");
        } else if (!isCurrent.getAsBoolean()) {
            return;
        }
        admin.compute(pid, (same, old) -> properties.orElse(null));
        properties.ifPresent(values -> written.add(values.getOrDefault(LocalConfiguration.REVISION, "none")));
    }

    @Override
    public void save(String pid, byte[] state) {
        saved.put(pid, state);
    }
}
