package org.consort.host.admission.retained;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * A group's state at one index, for a later incarnation on the same node. The state of a model that
 * {@linkplain org.consort.spi.model.StateMachine#supportsHandover supports it} stays where it is, until it is handed
 * over or {@linkplain #spool spooled}. The other models are written to spools immediately. Any thread, unless a method
 * says otherwise.
 */
public final class LocalSnapshot {

    /** How much of all spools stays in memory. */
    private static final long MEMORY_BYTES = 1 << 23;

    private static final int BUFFER_BYTES = 1 << 16;

    private final GroupSnapshot.Head head;
    private final Executor transfer;
    private final DataDirectory directory;
    private final long fallbackBytes;
    private final BiConsumer<LocalSnapshot, Throwable> failed;
    private final List<String> names = new ArrayList<>();

    /** The snapshots that can be handed over. Guarded by this object. */
    private final Map<String, Snapshot> live = new LinkedHashMap<>();

    /** Transfer executor. */
    private final Map<String, Spool> spools = new HashMap<>();

    /** The models whose bundles were missing. Their spools lack what these have buffered. Guarded by this object. */
    private final Map<String, ModelStandIn> standIns = new LinkedHashMap<>();

    private long memoryBytesEach;
    private int users = 1;
    private volatile boolean isConsumed;

    /**
     * Creates a snapshot without models; {@link #take} has to follow.
     *
     * @param transfer the transfer executor
     * @param fallbackBytes how much of a model stays in memory if the disk fails, since this may be the only copy
     * @param failed called on that executor if a model's state can't be written. The snapshot is useless then
     */
    public LocalSnapshot(
            GroupSnapshot.Head head,
            Executor transfer,
            DataDirectory directory,
            long fallbackBytes,
            BiConsumer<LocalSnapshot, Throwable> failed) {
        this.head = head;
        this.transfer = transfer;
        this.directory = directory;
        this.fallbackBytes = fallbackBytes;
        this.failed = failed;
    }

    /** Takes the models' states as they are now. Group's thread. */
    public synchronized void take(StateMachineLookup models) {
        List<StateMachineLookup.Model> enabled = models.enabled(VersionLevels.of(head));
        memoryBytesEach = MEMORY_BYTES / Math.max(1, enabled.size());
        for (StateMachineLookup.Model model : enabled) {
            if (model.machine() instanceof ModelStandIn standIn) {
                standIns.put(model.name(), standIn);
                standIn.saved().ifPresent(saved -> add(model, saved));
            } else {
                add(model, model.snapshot());
            }
        }
    }

    private void add(StateMachineLookup.Model model, Snapshot snapshot) {
        names.add(model.name());
        if (model.machine().supportsHandover()) {
            live.put(model.name(), snapshot);
        } else {
            spool(model.name(), snapshot);
        }
    }

    /**
     * Completes {@link #restore} for the models whose bundles were missing. Returns the reason if that fails. Group's
     * thread.
     */
    public synchronized Optional<String> replayBuffered(StateMachineLookup models) {
        for (StateMachineLookup.Model model : models.all()) {
            ModelStandIn standIn = standIns.get(model.name());
            try {
                if (standIn != null) {
                    standIn.replay(model.machine(), model.version());
                }
            } catch (RuntimeException | LinkageError e) {
                return Optional.of("model '" + model.name() + "' threw " + e + ": install a working version");
            }
        }
        return Optional.empty();
    }

    /**
     * The models that {@link #spooled} lacks, or has only from before their bundles went missing. Transfer executor.
     */
    public synchronized List<String> incompleteModels() {
        return Stream.concat(standIns.keySet().stream(), names.stream().filter(name -> !spools.containsKey(name)))
                .distinct()
                .toList();
    }

    public GroupSnapshot.Head head() {
        return head;
    }

    /**
     * Writes all models to spools, before any later task of the transfer executor. From then on, it uses no object of a
     * model.
     */
    public synchronized void spool() {
        live.forEach(this::spool);
        live.clear();
    }

    private void spool(String name, Snapshot snapshot) {
        transfer.execute(() -> {
            Spool into = new Spool(directory, memoryBytesEach, fallbackBytes);
            try (snapshot) {
                snapshot.writeTo(into.output());
                spools.put(name, into);
            } catch (IOException | RuntimeException | Error e) {
                into.discard();
                failed.accept(this, e);
            }
        });
    }

    /**
     * Restores the models that are in spools, and returns their number. Transfer executor, while nothing else uses the
     * models.
     *
     * @throws IOException if a model refuses its state
     */
    public int restoreSpooled(StateMachineLookup models) throws IOException {
        int restored = 0;
        for (StateMachineLookup.Model model : models.all()) {
            Spool spool = spools.get(model.name());
            if (spool != null) {
                try (InputStream in = new BufferedInputStream(spool.open(), BUFFER_BYTES)) {
                    model.machine().restore(in);
                }
                restored++;
            }
        }
        return restored;
    }

    /**
     * Hands the remaining models over to new state machines. Group's thread.
     *
     * @param restored the result of {@link #restoreSpooled}
     * @return false if the machines would not have the whole state, because a model was spooled meanwhile or is lost.
     *     Nothing has changed then
     */
    public synchronized boolean handOver(StateMachineLookup models, int restored) {
        if (restored + live.size() != names.size()) {
            return false;
        }
        for (StateMachineLookup.Model model : models.all()) {
            try (Snapshot snapshot = live.remove(model.name())) {
                if (snapshot != null) {
                    isConsumed = true;
                    model.machine().takeOver(snapshot);
                }
            }
        }
        return true;
    }

    /** Whether a part of the state was handed over, and so is no longer in this snapshot. */
    public boolean isConsumed() {
        return isConsumed;
    }

    /** Whether all models have written their states. Transfer executor, after {@link #spool}. */
    boolean isComplete() {
        return spools.size() == names.size();
    }

    /** Restores all models. Transfer executor, after {@link #spool}. */
    public GroupSnapshot.Head restore(StateMachineLookup models) throws IOException {
        if (!isComplete()) {
            throw new IOException("it is gone");
        }
        restoreSpooled(models);
        return head;
    }

    /** The states of the models that could be written, by name. Transfer executor, after {@link #spool}. */
    public Map<String, Spool> spooled() {
        return Map.copyOf(spools);
    }

    /**
     * Gives up the state. The result has only classes of the JDK. Transfer executor, after {@link #spool}.
     *
     * @see Spool#detach
     */
    synchronized List<?> detach() throws IOException {
        ByteArrayOutputStream headBytes = new ByteArrayOutputStream();
        GroupSnapshot.ofSpools(head, Map.of()).writeTo(headBytes);
        ByteWriter notes = new ByteWriter();
        ViewCodec.texts(notes, names);
        notes.putInt(standIns.size());
        standIns.forEach((name, standIn) -> standIn.write(notes.putText(name)));
        Map<String, List<?>> models = new HashMap<>();
        spools.forEach((name, spool) -> models.put(name, spool.detach()));
        spools.clear();
        return List.of(headBytes.toByteArray(), notes.toBytes(), models);
    }

    /**
     * Takes over spools.
     *
     * @param names all models of the group, including those without a spool
     */
    public static LocalSnapshot of(
            GroupSnapshot.Head head,
            Collection<String> names,
            Map<String, Spool> models,
            Executor transfer,
            DataDirectory directory) {
        LocalSnapshot copy = new LocalSnapshot(head, transfer, directory, 0, (same, never) -> {});
        copy.names.addAll(names);
        copy.spools.putAll(models);
        return copy;
    }

    /** Takes over what {@link #detach} has returned. The result is {@linkplain #spool spooled}. */
    static LocalSnapshot attach(List<?> parts, Executor transfer, DataDirectory directory) throws IOException {
        GroupSnapshot.Head head = GroupSnapshot.readHead(new ByteArrayInputStream((byte[]) parts.get(0)));
        LocalSnapshot copy = new LocalSnapshot(head, transfer, directory, 0, (same, never) -> {});
        ByteReader notes = ByteReader.of((byte[]) parts.get(1));
        copy.names.addAll(ViewCodec.texts(notes));
        for (int left = notes.getInt(); left > 0; left--) {
            copy.standIns.put(notes.getText(), ModelStandIn.read(notes));
        }
        ((Map<?, ?>) parts.get(2))
                .forEach((name, spool) -> copy.spools.put((String) name, Spool.attach(directory, (List<?>) spool)));
        return copy;
    }

    /** Adds a user, which has to {@link #close} this snapshot too. */
    public synchronized void retain() {
        users++;
    }

    /** If this is the last user, releases everything, after the earlier tasks of the transfer executor. */
    public synchronized void close() {
        if (--users > 0) {
            return;
        }
        live.values().forEach(Snapshot::close);
        live.clear();
        transfer.execute(() -> {
            spools.values().forEach(Spool::discard);
            spools.clear();
        });
    }
}
