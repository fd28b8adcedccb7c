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
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * A snapshot of a group's state at one index, which is kept for a later incarnation on the same node. The state of a
 * model that {@linkplain org.consort.spi.model.StateMachine#supportsHandover supports handover} stays in memory without
 * being copied, until it is handed over or {@linkplain #spool spooled}. The other models are written to spools
 * immediately. May be used from any thread, unless a method is documented otherwise.
 */
public final class LocalSnapshot {

    /** Is notified if a model's state can't be written. The node can't continue from the snapshot then. */
    public interface FailureListener {
        /** Called on the thread that has tried to write the model. */
        void onFailure(LocalSnapshot copy, String model, Throwable cause);
    }

    /** How many bytes of all spools together stay in memory. */
    private static final long MEMORY_BYTES = 1 << 23;

    private static final int BUFFER_BYTES = 1 << 16;

    private final GroupSnapshot.Head head;
    private final Executor transfer;
    private final DataDirectory directory;
    private final long fallbackBytes;
    private final FailureListener failed;
    private final List<String> names = new ArrayList<>();

    /** The snapshots of the models that can be handed over without copying, by model name. Guarded by this object. */
    private final Map<String, Snapshot> live = new LinkedHashMap<>();

    /** The spools of the models that have written all of their state, by model name. */
    private final Map<String, Spool> spools = new ConcurrentHashMap<>();

    /** A future for each model that is being spooled, or has been spooled. Guarded by this object. */
    private final List<CompletableFuture<Void>> writes = new ArrayList<>();

    /**
     * The stand-ins of the models whose bundles were missing. The spools of these models lack the events that the
     * stand-ins have buffered. Guarded by this object.
     */
    private final Map<String, ModelStandIn> standIns = new LinkedHashMap<>();

    /** Present if an earlier process has saved this snapshot. Its models are then in a file, and not in spools. */
    private Optional<SavedCopy> saved = Optional.empty();

    private long memoryBytesEach;
    private int users = 1;
    private volatile boolean isConsumed;

    /**
     * Creates a snapshot without models; {@link #take} has to follow.
     *
     * @param transfer the transfer executor
     * @param fallbackBytes how many bytes of a model's state stay in memory if the disk fails, because this may be the
     *     only copy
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

    /**
     * Creates a snapshot that is in the files of an earlier process. The last {@link #close} deletes them.
     *
     * @param standIns the result of {@link #writeStandIns}, if it is known
     */
    public static LocalSnapshot ofFiles(SavedCopy saved, Optional<ByteReader> standIns, GroupContext groupContext) {
        LocalSnapshot copy = new LocalSnapshot(
                saved.head(),
                groupContext.executors().transfer(),
                groupContext.environment().dataDirectory(),
                0,
                (same, model, never) -> {});
        copy.saved = Optional.of(saved);
        standIns.ifPresent(copy::readStandIns);
        return copy;
    }

    /** Returns the saved copy that this snapshot reads, if it is {@linkplain #ofFiles in files}. */
    public Optional<SavedCopy> saved() {
        return saved;
    }

    /** Takes a snapshot of each model's current state. Must be called on the group's thread. */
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
     * Like {@link #take} followed by {@link #spool}, but each model is written on its own thread, so that no model
     * waits for another. Must be called on the group's thread.
     *
     * @param threads creates the executor for the model with the given name
     */
    public synchronized void takeInParallel(StateMachineLookup models, Function<String, TaskExecutor> threads) {
        for (StateMachineLookup.Model model : register(models)) {
            if (model.machine() instanceof ModelStandIn) {
                // A stand-in's saved state is written and discarded on the transfer executor, so it must be read there
                // too.
                spool(model.name(), snapshotOf(model), transfer);
            } else {
                try (TaskExecutor thread = threads.apply(model.name())) {
                    spool(model.name(), snapshotOf(model), thread);
                }
            }
        }
    }

    /** Records which models belong to the state, and returns those that have started. */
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

    /**
     * The placeholder for a model that has failed to take a snapshot. Writing it fails, like any snapshot that can't be
     * written, so that the other models are still kept.
     */
    private record Refused(Throwable cause) implements Snapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            throw new IOException(cause);
        }
    }

    /**
     * Completes {@link #restore} by replaying the buffered events to the models whose bundles were missing. Returns the
     * reason if that fails. Must be called on the group's thread.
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
     * Returns the models that are absent from the given result of {@link #spooled}, or whose state in it predates the
     * loss of their bundles.
     */
    public synchronized List<String> incompleteModels(Map<String, Spool> spooled) {
        return Stream.concat(standIns.keySet().stream(), names.stream().filter(name -> !spooled.containsKey(name)))
                .distinct()
                .toList();
    }

    public GroupSnapshot.Head head() {
        return head;
    }

    /**
     * Writes all remaining models to spools, before any later task of the transfer executor. After that, this snapshot
     * references no object of any model.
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

    /** Returns a future that completes when each model that is being spooled has finished or failed. */
    public synchronized CompletableFuture<Void> whenSpooled() {
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Restores the models that are in spools, and returns their number. Must be called on the transfer executor, while
     * nothing else uses the models.
     *
     * @throws IOException if a model rejects its state
     */
    public int restoreSpooled(StateMachineLookup models) throws IOException {
        int restored = 0;
        for (StateMachineLookup.Model model : models.all()) {
            Spool spool = spools.get(model.name());
            if (spool != null) {
                try (InputStream in = new BufferedInputStream(spool.open(), BUFFER_BYTES)) {
                    models.restore(model, in);
                }
                restored++;
            }
        }
        return restored;
    }

    /**
     * Hands the in-memory state of the remaining models over to new state machines. Must be called on the group's
     * thread.
     *
     * @param restored the result of {@link #restoreSpooled}
     * @return false, without changing anything, if the state machines would not have the whole state because a model
     *     was spooled meanwhile or is lost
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

    /** Returns true if a part of the state was handed over, and so is no longer in this snapshot. */
    public boolean isConsumed() {
        return isConsumed;
    }

    /**
     * Returns true if all models have written their states. Must be called on the transfer executor, after
     * {@link #spool}.
     */
    public boolean isComplete() {
        return spools.size() == names.size();
    }

    /**
     * Restores all models from their spools or their file. Must be called on the transfer executor, after
     * {@link #spool}.
     */
    public GroupSnapshot.Head restore(StateMachineLookup models) throws IOException {
        if (!isComplete()) {
            throw new IOException("it is gone");
        }
        if (saved.isPresent()) {
            // A model that is not installed is skipped, because the caller then refuses the head, and can try again.
            saved.get().files().read(in -> GroupSnapshot.read(in, (name, state) -> restore(models, name, state)));
        } else {
            restoreSpooled(models);
        }
        return head;
    }

    private static void restore(StateMachineLookup models, String name, InputStream state) throws IOException {
        for (StateMachineLookup.Model model : models.all()) {
            if (model.name().equals(name)) {
                models.restore(model, state);
            }
        }
    }

    /**
     * Writes this snapshot in the format of {@link GroupSnapshot}. Must be called on the transfer executor.
     *
     * @param spooled the result of {@link #spooled}
     */
    public void writeTo(Map<String, Spool> spooled, OutputStream out) throws IOException {
        if (saved.isPresent()) {
            saved.get().files().read(in -> in.transferTo(out));
        } else {
            GroupSnapshot.ofSpools(head, spooled).writeTo(out);
        }
    }

    /** Writes the events that are buffered for the models whose bundles were missing, and returns the writer. */
    public synchronized ByteWriter writeStandIns(ByteWriter out) {
        out.putInt(standIns.size());
        standIns.forEach((name, standIn) -> standIn.write(out.putText(name)));
        return out;
    }

    private void readStandIns(ByteReader in) {
        for (int left = in.getInt(); left > 0; left--) {
            standIns.put(in.getText(), ModelStandIn.read(in));
        }
    }

    /**
     * Returns the spools of the models that have been written so far, by model name. Must be called on the transfer
     * executor.
     */
    public Map<String, Spool> spooled() {
        return Map.copyOf(spools);
    }

    /**
     * Removes the state from this snapshot and returns it in a form that consists only of JDK classes, so that it can
     * outlive the host's classes. Must be called on the transfer executor, after {@link #spool}.
     *
     * @see Spool#detach
     */
    synchronized List<?> detach() throws IOException {
        ByteArrayOutputStream headBytes = new ByteArrayOutputStream();
        GroupSnapshot.ofSpools(head, Map.of()).writeTo(headBytes);
        ByteWriter notes = new ByteWriter();
        ViewCodec.texts(notes, names);
        writeStandIns(notes);
        Map<String, List<?>> models = new HashMap<>();
        spooled().forEach((name, spool) -> models.put(name, spool.detach()));
        spools.keySet().removeAll(models.keySet());
        return List.of(headBytes.toByteArray(), notes.toBytes(), models);
    }

    /** Recreates a snapshot from the result of {@link #detach}. All of its models are {@linkplain #spool spooled}. */
    static LocalSnapshot attach(List<?> parts, Executor transfer, DataDirectory directory) throws IOException {
        GroupSnapshot.Head head = GroupSnapshot.readHead(new ByteArrayInputStream((byte[]) parts.get(0)));
        LocalSnapshot copy = new LocalSnapshot(head, transfer, directory, 0, (same, model, never) -> {});
        ByteReader notes = ByteReader.of((byte[]) parts.get(1));
        copy.names.addAll(ViewCodec.texts(notes));
        copy.readStandIns(notes);
        ((Map<?, ?>) parts.get(2))
                .forEach((name, spool) -> copy.spools.put((String) name, Spool.attach(directory, (List<?>) spool)));
        return copy;
    }

    /** Increments the reference count. The caller has to {@link #close} this snapshot too. */
    public synchronized void retain() {
        users++;
    }

    /**
     * Decrements the reference count. The last call releases all resources, after the earlier tasks of the transfer
     * executor.
     */
    public synchronized void close() {
        if (--users > 0) {
            return;
        }
        live.values().forEach(Snapshot::close);
        live.clear();
        transfer.execute(() -> {
            spools.values().forEach(Spool::discard);
            spools.clear();
            saved.ifPresent(copy -> copy.files().delete());
        });
    }
}
