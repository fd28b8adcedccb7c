package org.consort.host.durable.backup;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.host.admission.retained.LocalSnapshot;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.runtime.Spool;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.Snapshot;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the state of a group in memory before this node gives it up, if no other copy may remain. A rescue file is a
 * {@link BackupFile}, and only an operator can decide to restore it. The methods capture the state on the group's
 * thread, and write it on the transfer executor.
 */
public final class StateRescue {
    private static final Logger LOG = LoggerFactory.getLogger(StateRescue.class);
    private static final long RETRY_NANOS = 2_000_000_000L;

    /** How long the models of a failed member wait for each other. Kubernetes kills a pod after 30 s. */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final GroupContext groupContext;
    private final String group;
    private final Set<LocalSnapshot> pending = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isListDue = new AtomicBoolean();
    private volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    /** Complete unless a copy is pending. Replaced on the transfer executor. */
    private volatile CompletableFuture<Void> nonePending = written;

    public StateRescue(GroupContext groupContext) {
        this.groupContext = groupContext;
        this.group = groupContext.requestedSettings().name();
    }

    /** Completes when all files so far are on disk, or their failures are logged. Any thread. */
    public CompletableFuture<Void> written() {
        return written;
    }

    /**
     * Like {@link #written}, but also waits until the failed writes have succeeded, or are {@linkplain #giveUp given
     * up}. Any thread.
     */
    public CompletableFuture<Void> settled() {
        return written.thenCompose(tried -> nonePending);
    }

    /** Whether this node holds state that it has failed to save. Any thread. */
    public boolean isPending() {
        return !pending.isEmpty();
    }

    /** Hands over the copies that it has failed to save, and does not try them again. */
    public Set<LocalSnapshot> takePending() {
        Set<LocalSnapshot> taken = Set.copyOf(pending);
        pending.clear();
        return taken;
    }

    /** No failed write is tried again. */
    public void giveUp() {
        if (!takePending().isEmpty()) {
            LOG.error("CONSORT-H423 group={} this node leaves before it could write a rescue file", group);
        }
        groupContext.status().rescueFails(Optional.empty());
        nonePending.complete(null);
    }

    /** Puts the group's rescue files into the status, and repeats that for as long as there are any. Blocks. */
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
     * Saves a state that this node has retained, and that the group may lack. If that fails, holds on to the state and
     * tries again.
     */
    public void saveRetained(LocalSnapshot copy) {
        copy.spool();
        copy.retain();
        written = CompletableFuture.runAsync(
                () -> save(copy, file -> reportDivergence(copy, file)),
                groupContext.executors().transfer());
    }

    private void reportDivergence(LocalSnapshot copy, Path file) {
        groupContext.status().diverged(file, copy.head().lastIndex());
        if (!copy.incompleteModels().isEmpty()) {
            LOG.error(
                    "CONSORT-H205 group={} {} is incomplete: the models {} could not write their state, or their bundles were missing",
                    group,
                    file,
                    copy.incompleteModels());
        }
    }

    /** Writes the file, as often as it takes, and then closes the copy. */
    private void save(LocalSnapshot copy, Consumer<Path> onSaved) {
        try {
            Path file = write(copy);
            if (pending.remove(copy) && pending.isEmpty()) {
                groupContext.status().rescueFails(Optional.empty());
                nonePending.complete(null);
            }
            onSaved.accept(file);
        } catch (IOException | RuntimeException | Error e) {
            if (pending.add(copy)) {
                nonePending = nonePending.isDone() ? new CompletableFuture<>() : nonePending;
                LOG.error("CONSORT-H205 group={} the state that this node gives up can't be saved", group, e);
            }
            groupContext
                    .status()
                    .rescueFails(Optional.of("this node holds state that the group may lack, and can't save it: "
                            + e.getMessage() + ". Free some space, and don't stop the node"));
            later(RETRY_NANOS, () -> {
                if (pending.contains(copy)) {
                    save(copy, onSaved);
                }
            });
            return;
        }
        copy.close();
    }

    /**
     * Saves the state of a failing member. A model's bug strikes all members at the same entry, and the model may have
     * applied a part of it.
     */
    public void saveFailed(GroupState state) {
        GroupSnapshot.Head last = state.head();
        // The models may have applied a part of the next block, and a restored group must not repeat its indexes.
        GroupSnapshot.Head head = new GroupSnapshot.Head(
                last.epoch(),
                last.lastIndex() + Block.LIMIT_ENTRIES,
                last.stack(),
                last.view(),
                last.vote(),
                last.tables(),
                last.partials());
        Map<String, Snapshot> snapshots = new TreeMap<>();
        Map<String, Throwable> omitted = new ConcurrentSkipListMap<>();
        for (StateMachineLookup.Model model : state.machines().enabled(state.levels())) {
            try {
                snapshots.put(model.name(), model.machine().snapshot());
            } catch (RuntimeException | Error e) {
                omitted.put(model.name(), e);
            }
        }
        LOG.info("group={} is saving the state of the failed member", group);
        Map<String, CompletableFuture<Spool>> spools = new TreeMap<>();
        snapshots.forEach((name, snapshot) -> spools.put(name, spool(name, snapshot, omitted)));
        later(PATIENCE_NANOS, () -> writeFinished(head, spools, omitted));
        written = CompletableFuture.allOf(spools.values().toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> save(intact(head, spools, omitted), file -> reportFailure(file, omitted)),
                        groupContext.executors().transfer());
    }

    /** Each model has its own thread, because the one that has thrown may hang, for example on a lock that it holds. */
    private CompletableFuture<Spool> spool(String name, Snapshot snapshot, Map<String, Throwable> omitted) {
        Environment environment = groupContext.environment();
        Spool spool = new Spool(
                environment.dataDirectory().unrestricted(),
                Spool.MEMORY_LIMIT_BYTES,
                MemoryShare.STATE.of(environment.heapBytes()));
        try (TaskExecutor thread = environment.executor(group, "rescue-" + name)) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try (snapshot) {
                            snapshot.writeTo(spool.output());
                            spool.checkWritten();
                        } catch (IOException | RuntimeException | Error e) {
                            spool.discard();
                            omitted.put(name, e);
                        }
                        return spool;
                    },
                    thread);
        }
    }

    /** The models that have written their state so far. The others must not cost them theirs. */
    private LocalSnapshot intact(
            GroupSnapshot.Head head, Map<String, CompletableFuture<Spool>> spools, Map<String, Throwable> omitted) {
        Map<String, Spool> intact = new TreeMap<>();
        spools.forEach((name, spool) -> {
            Spool done = spool.getNow(null);
            if (done != null && !omitted.containsKey(name)) {
                intact.put(name, done);
            }
        });
        Set<String> names = new TreeSet<>(spools.keySet());
        names.addAll(omitted.keySet());
        DataDirectory directory = groupContext.environment().dataDirectory().unrestricted();
        return LocalSnapshot.of(head, names, intact, groupContext.executors().transfer(), directory);
    }

    /** Saves the models that are ready. If the others are only slow, a second file follows with all of them. */
    private void writeFinished(
            GroupSnapshot.Head head, Map<String, CompletableFuture<Spool>> spools, Map<String, Throwable> omitted) {
        // Not closed, because the second file needs the same spools.
        LocalSnapshot ready = intact(head, spools, omitted);
        if (spools.values().stream().allMatch(CompletableFuture::isDone)) {
            return;
        }
        try {
            LOG.warn(
                    "CONSORT-H424 group={} a part of the failed member's state is saved in {}. It lacks the models {}, which have failed or are still writing their state",
                    group,
                    write(ready),
                    ready.incompleteModels());
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("CONSORT-H423 group={} the state of the failed member can't be saved yet", group, e);
            later(PATIENCE_NANOS, () -> writeFinished(head, spools, omitted));
        }
    }

    private void reportFailure(Path file, Map<String, Throwable> omitted) {
        LOG.warn(
                "CONSORT-H422 group={} the state of the failed member is saved in {}{}. If no member is left, see 'All members of a group in memory have failed' in docs/operations/backup.md",
                group,
                file,
                omitted.isEmpty() ? "" : ", without the models " + omitted);
    }

    /** The file appears atomically, and never replaces another one. Its name says if it lacks a model. */
    private Path write(LocalSnapshot copy) throws IOException {
        GroupSnapshot.Head head = copy.head();
        String suffix = copy.incompleteModels().isEmpty() ? "" : ".partial";
        Path directory = groupContext.environment().dataDirectory().path();
        String name = "rescue-" + group + "-" + Long.toHexString(head.view().line()) + "-" + head.lastIndex() + suffix;
        Path file = directory.resolve(name + ".backup");
        for (int number = 2; Files.exists(file); number++) {
            file = directory.resolve(name + "." + number + ".backup");
        }
        Path temporary = groupContext.environment().dataDirectory().createTempFile();
        try (Disk folder = new JvmDisk(directory)) {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                BackupFile.write(
                        group,
                        GroupSnapshot.ofSpools(head, copy.spooled())::writeTo,
                        List.of(),
                        Channels.newOutputStream(channel));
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
