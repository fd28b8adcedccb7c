package org.consort.host.retained;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Environment.TaskExecutor;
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

    /** Learns that a model's state can't be written. Nobody can continue from the snapshot then. */
    public interface FailureListener {
        /** Called on the thread that has tried to write the model. */
        void onFailure(LocalSnapshot copy, String model, Throwable cause);
    }

    /** How much of all spools stays in memory. */
    private static final long MEMORY_BYTES = 1 << 23;

    private static final int BUFFER_BYTES = 1 << 16;

    private final GroupSnapshot.Head head;
    private final Executor transfer;
    private final DataDirectory directory;
    private final long fallbackBytes;
    private final FailureListener failed;
    private final List<String> names = new ArrayList<>();

    /** The snapshots that can be handed over. Guarded by this object. */
    private final Map<String, Snapshot> live = new LinkedHashMap<>();

    /** The models that have written all of their state. */
    private final Map<String, Spool> spools = new ConcurrentHashMap<>();

    /** One for each model that is being spooled, or has been. Guarded by this object. */
    private final List<CompletableFuture<Void>> writes = new ArrayList<>();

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
     */
    public LocalSnapshot(
            GroupSnapshot.Head head,
            Executor transfer,
            DataDirectory directory,
            long fallbackBytes,
            FailureListener failed) {
        this.head = head;
        this.transfer = transfer;
        this.directory = directory;
        this.fallbackBytes = fallbackBytes;
        this.failed = failed;
    }

    /** Takes the models' states as they are now. Group's thread. */
    public synchronized void take(StateMachineLookup models) {
        for (StateMachineLookup.Model model : register(models)) {
            Snapshot snapshot = snapshotOf(model);
            if (model.machine().supportsHandover() && !(snapshot instanceof Refused)) {
                live.put(model.name(), snapshot);
            } else {
                spool(model.name(), snapshot, transfer);
            }
        }
    }

    /**
     * Like {@link #take} and {@link #spool}, but no model waits for another one. Group's thread.
     *
     * @param threads creates a thread for a model's name
     */
    public synchronized void takeInParallel(StateMachineLookup models, Function<String, TaskExecutor> threads) {
        for (StateMachineLookup.Model model : register(models)) {
            if (model.machine() instanceof ModelStandIn) {
                // Its state is written and discarded on the transfer executor.
                spool(model.name(), snapshotOf(model), transfer);
            } else {
                try (TaskExecutor thread = threads.apply(model.name())) {
                    spool(model.name(), snapshotOf(model), thread);
                }
            }
        }
    }

    /** Notes which models belong to the state, and returns those that have started. */
    private List<StateMachineLookup.Model> register(StateMachineLookup models) {
        List<StateMachineLookup.Model> started = new ArrayList<>();
        for (StateMachineLookup.Model model : models.enabled(VersionLevels.of(head))) {
            if (model.machine() instanceof ModelStandIn standIn) {
                standIns.put(model.name(), standIn);
                if (standIn.saved().isEmpty()) {
                    continue;
                }
            }
            names.add(model.name());
            started.add(model);
        }
        memoryBytesEach = MEMORY_BYTES / Math.max(1, started.size());
        return started;
    }

    private static Snapshot snapshotOf(StateMachineLookup.Model model) {
        try {
            return model.machine() instanceof ModelStandIn standIn
                    ? standIn.saved().orElseThrow()
                    : model.snapshot();
        } catch (RuntimeException | Error e) {
            return new Refused(e);
        }
    }

    /** Of a model that can't take a snapshot. It fails like one that can't be written, and the others are kept. */
    private record Refused(Throwable cause) implements Snapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            throw new IOException(cause);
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

    /** The models that a result of {@link #spooled} lacks, or has only from before their bundles went missing. */
    public synchronized List<String> incompleteModels(Map<String, Spool> spooled) {
        return Stream.concat(standIns.keySet().stream(), names.stream().filter(name -> !spooled.containsKey(name)))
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
        live.forEach((name, snapshot) -> spool(name, snapshot, transfer));
        live.clear();
    }

    private void spool(String name, Snapshot snapshot, Executor thread) {
        writes.add(CompletableFuture.runAsync(() -> write(name, snapshot), thread));
    }

    private void write(String name, Snapshot snapshot) {
        Spool into = new Spool(directory, memoryBytesEach, fallbackBytes);
        try {
            try (snapshot) {
                snapshot.writeTo(into.output());
            }
            into.checkWritten();
            spools.put(name, into);
        } catch (IOException | RuntimeException | Error e) {
            into.discard();
            failed.onFailure(this, name, e);
        }
    }

    /** Completes when each model that is being spooled has finished or failed. */
    public synchronized CompletableFuture<Void> whenSpooled() {
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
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

    /** The states of the models that have been written so far, by name. Transfer executor. */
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
        spooled().forEach((name, spool) -> models.put(name, spool.detach()));
        spools.keySet().removeAll(models.keySet());
        return List.of(headBytes.toByteArray(), notes.toBytes(), models);
    }

    /** Takes over what {@link #detach} has returned. The result is {@linkplain #spool spooled}. */
    static LocalSnapshot attach(List<?> parts, Executor transfer, DataDirectory directory) throws IOException {
        GroupSnapshot.Head head = GroupSnapshot.readHead(new ByteArrayInputStream((byte[]) parts.get(0)));
        LocalSnapshot copy = new LocalSnapshot(head, transfer, directory, 0, (same, model, never) -> {});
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
