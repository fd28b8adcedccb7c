package org.consort.host.durable.backup;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.runtime.Spool;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MemoryShare;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;

/**
 * Saves the state of an in-memory group to a rescue file before this node discards it, in cases where no other copy may
 * remain. A rescue file is a {@link BackupFile}, and only an operator can decide to restore it. Files are written on
 * the transfer executor, and failed writes are retried.
 */
public final class StateRescue {
    /** Reports a written rescue file to the operator. */
    private interface Report {
        void saved(Path file, List<String> incompleteModels);
    }

    private static final Logger LOG = PlainTextLogger.of(StateRescue.class);
    private static final long RETRY_NANOS = 2_000_000_000L;

    /**
     * How long to wait for all models of a failed member to write their state, before a partial file is saved.
     * Kubernetes kills a pod after 30 s.
     */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final GroupContext groupContext;
    private final String group;
    private final Set<LocalSnapshot> pending = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isListDue = new AtomicBoolean();
    private volatile boolean isListed;
    private volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    /**
     * A future that is complete unless a copy is pending after a failed write. It is replaced on the transfer executor.
     */
    private volatile CompletableFuture<Void> nonePending = written;

    public StateRescue(GroupContext groupContext) {
        this.groupContext = groupContext;
        this.group = groupContext.requestedSettings().name();
    }

    /**
     * Returns a future that completes when all files requested so far are on disk, or their first failure is logged.
     * May be called from any thread.
     */
    public CompletableFuture<Void> written() {
        return written;
    }

    /**
     * Like {@link #written}, but also waits until the failed writes have succeeded, or are {@linkplain #giveUp given
     * up}. May be called from any thread.
     */
    public CompletableFuture<Void> settled() {
        return written.thenCompose(tried -> nonePending);
    }

    /** Returns true if this node holds state that it has failed to save. May be called from any thread. */
    public boolean isPending() {
        return !pending.isEmpty();
    }

    /**
     * Returns true if this node has a rescue file of the group, or is about to write one, in a directory that outlives
     * its process. May be called from any thread.
     */
    public boolean hasFiles() {
        return groupContext.environment().keepsFiles() && (!written.isDone() || isPending() || isListed);
    }

    /** Removes and returns the copies that could not be saved, and stops retrying them. */
    public Set<LocalSnapshot> takePending() {
        Set<LocalSnapshot> taken = Set.copyOf(pending);
        pending.clear();
        return taken;
    }

    /** Like {@link #takePending}, but keeps the copies whose models are still writing their state. */
    public Set<LocalSnapshot> takeSpooled() {
        Set<LocalSnapshot> taken = new HashSet<>(pending);
        taken.removeIf(copy -> !copy.whenSpooled().isDone());
        pending.removeAll(taken);
        return taken;
    }

    /**
     * Stops retrying the rescue files that could not be written, and drops the copies of the state that they were to
     * save.
     */
    public void giveUp() {
        if (!takePending().isEmpty()) {
            LOG.error("CONSORT-H423 group={} this node leaves before it could write a rescue file", group);
        }
        groupContext.status().rescueFails(Optional.empty());
        nonePending.complete(null);
    }

    /**
     * Lists the group's rescue files in the status, and refreshes the list periodically for as long as there are any.
     * Blocks for file I/O.
     */
    public void list() {
        Pattern names = Pattern.compile(
                "rescue-" + Pattern.quote(group) + "-\\p{XDigit}+-\\d+(\\.partial)?(\\.\\d+)?\\.backup");
        Path directory = groupContext.environment().dataDirectory().path();
        List<Path> files = Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(names.asMatchPredicate())
                .sorted()
                .map(directory::resolve)
                .toList();
        groupContext.status().rescueFiles(files);
        isListed = !files.isEmpty();
        if (!files.isEmpty() && !isListDue.getAndSet(true)) {
            later(RETRY_NANOS, () -> {
                isListDue.set(false);
                list();
            });
        }
    }

    private void later(long delayNanos, Runnable task) {
        groupContext
                .environment()
                .after(delayNanos, () -> groupContext.executors().transfer().offer(task));
    }

    /**
     * Saves a state that this node has retained, and that may contain entries which the group lacks. If that fails,
     * keeps the state and retries. May be called from any thread.
     */
    public void saveRetained(LocalSnapshot copy) {
        copy.spool();
        copy.retain();
        // The save need not wait for the spooling, which runs first on the same executor. It is queued at once so that
        // a suspension, which takes the spools away, can't overtake it.
        saveAfter(CompletableFuture.completedFuture(null), copy, (file, incomplete) -> {
            groupContext.status().diverged(file, copy.head().lastIndex());
            if (!incomplete.isEmpty()) {
                LOG.error(
                        "CONSORT-H205 group={} {} is incomplete: the models {} could not write their state, or their bundles were missing",
                        group,
                        file,
                        incomplete);
            }
        });
    }

    /**
     * Saves the state of a failing member. This is needed because a bug in a model makes all members fail at the same
     * entry. The model may have applied a part of that entry. Must be called on the group's thread.
     */
    public void saveFailed(GroupState state) {
        GroupSnapshot.Head last = state.head();
        // The last index is advanced by a whole block, because the models may have applied a part of the next block,
        // and a restored group must not reuse its indexes.
        GroupSnapshot.Head head = new GroupSnapshot.Head(
                last.epoch(),
                last.lastIndex() + Block.LIMIT_ENTRIES,
                last.stack(),
                last.view(),
                last.vote(),
                last.tables(),
                last.partials());
        Environment environment = groupContext.environment();
        LocalSnapshot copy = new LocalSnapshot(
                head,
                groupContext.executors().transfer(),
                environment.dataDirectory().unrestricted(),
                MemoryShare.STATE.of(environment.heapBytes()),
                (same, model, cause) ->
                        LOG.error("CONSORT-H205 group={} model '{}' can't write its state", group, model, cause));
        LOG.info("group={} is saving the state of the failed member", group);
        // Each model gets its own thread, because the model that has thrown may hang, for example on a lock that it
        // holds.
        copy.takeInParallel(state.machines(), model -> environment.executor(group, "rescue-" + model));
        later(PATIENCE_NANOS, () -> saveFinishedModels(copy));
        saveAfter(
                copy.whenSpooled(),
                copy,
                (file, incomplete) -> LOG.warn(
                        "CONSORT-H422 group={} the state of the failed member is saved in {}{}. If no member is left, see 'All members of a group in memory have failed' in docs/operations/backup.md",
                        group,
                        file,
                        incomplete.isEmpty() ? "" : ", except for the models " + incomplete));
    }

    /**
     * Saves a partial file with the models that have finished writing their state. If the other models are merely slow,
     * a second file with all models follows.
     */
    private void saveFinishedModels(LocalSnapshot copy) {
        Report report = (file, incomplete) -> LOG.warn(
                "CONSORT-H424 group={} a part of the failed member's state is saved in {}. It lacks the models {}, which have failed or are still writing their state",
                group,
                file,
                incomplete);
        if (!copy.whenSpooled().isDone() && !tryToSave(copy, report)) {
            retry(copy, () -> saveFinishedModels(copy));
        }
    }

    private synchronized void saveAfter(CompletableFuture<Void> ready, LocalSnapshot copy, Report report) {
        written = CompletableFuture.allOf(
                written,
                ready.thenRunAsync(
                        () -> saveAndClose(copy, report),
                        groupContext.executors().transfer()));
    }

    private void saveAndClose(LocalSnapshot copy, Report report) {
        if (tryToSave(copy, report)) {
            copy.close();
        } else {
            retry(copy, () -> saveAndClose(copy, report));
        }
    }

    private void retry(LocalSnapshot copy, Runnable attempt) {
        later(RETRY_NANOS, () -> {
            if (pending.contains(copy)) {
                attempt.run();
            }
        });
    }

    /** Makes one attempt to write the rescue file. If that fails, marks the copy as pending and returns false. */
    private boolean tryToSave(LocalSnapshot copy, Report report) {
        try {
            Map<String, Spool> models = copy.spooled();
            List<String> incomplete = copy.incompleteModels(models);
            Path file = write(copy, models, incomplete);
            if (pending.remove(copy) && pending.isEmpty()) {
                groupContext.status().rescueFails(Optional.empty());
                nonePending.complete(null);
            }
            report.saved(file, incomplete);
            return true;
        } catch (IOException | RuntimeException | Error e) {
            if (pending.add(copy)) {
                nonePending = nonePending.isDone() ? new CompletableFuture<>() : nonePending;
                LOG.error("CONSORT-H205 group={} the state that this node gives up can't be saved", group, e);
            }
            groupContext
                    .status()
                    .rescueFails(Optional.of("this node holds state that the group may lack, and can't save it: "
                            + e.getMessage() + ". Free some space, and don't stop the node"));
            return false;
        }
    }

    /** Writes a rescue file, and returns its path. The file appears atomically, and never replaces another file. */
    private Path write(LocalSnapshot copy, Map<String, Spool> models, List<String> incomplete) throws IOException {
        GroupSnapshot.Head head = copy.head();
        BackupLabel label = BackupLabel.lackingModels(
                Instant.ofEpochMilli(copy.saved()
                        .map(SavedCopy::savedMillis)
                        .orElseGet(groupContext.environment()::wallClockMillis)),
                incomplete);
        String suffix = label.isPartial() ? ".partial" : "";
        Path directory = groupContext.environment().dataDirectory().path();
        String name =
                "rescue-" + group + "-" + Long.toHexString(head.view().timeline()) + "-" + head.lastIndex() + suffix;
        Path file = directory.resolve(name + ".backup");
        for (int number = 2; Files.exists(file); number++) {
            file = directory.resolve(name + "." + number + ".backup");
        }
        Path temporary = groupContext.environment().dataDirectory().createTempFile();
        try (Disk folder = new JvmDisk(directory)) {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                BackupFile.write(group, label, out -> copy.writeTo(models, out), Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(temporary, file);
            folder.forceNames();
            list();
            return file;
        } catch (IOException e) {
            throw new IOException(file + " can't be written: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
