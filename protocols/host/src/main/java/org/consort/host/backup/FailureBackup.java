package org.consort.host.backup;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.host.context.MemberContext;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.log.StateMachineLookup;
import org.consort.host.runtime.DataDirectory;
import org.consort.host.runtime.PrivateDirectory;
import org.consort.host.state.GroupState;
import org.consort.host.transfer.ChunkSender;
import org.consort.host.transfer.Spool;
import org.consort.spi.model.Snapshot;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the state of a failing member of a group in memory. A model's bug strikes all members at the same entry, so no other copy may remain. That
 * model may have applied a part of the entry, so only an operator can decide to restore the file.
 */
public final class FailureBackup {
    private static final Logger LOG = LoggerFactory.getLogger(FailureBackup.class);

    private final String group;
    private final DataDirectory directory;
    private final GroupSnapshot.Head head;
    private final Map<String, Snapshot> snapshots = new TreeMap<>();

    /** The models whose state can't be saved. They must not cost the others theirs. */
    private final Map<String, Throwable> omitted = new TreeMap<>();

    private FailureBackup(MemberContext context, GroupState state) {
        group = context.name();
        directory = context.environment().dataDirectory();
        GroupSnapshot.Head last = state.head();
        // The models may have applied a part of the next block, and a restored group must not repeat its indexes.
        head = new GroupSnapshot.Head(
                last.epoch(),
                last.lastIndex() + Block.LIMIT_ENTRIES,
                last.stack(),
                last.view(),
                last.vote(),
                last.duplicates(),
                last.partials());
        for (StateMachineLookup.Model model : state.machines().enabled(state.levels())) {
            try {
                snapshots.put(model.name(), model.machine().snapshot());
            } catch (RuntimeException | Error e) {
                omitted.put(model.name(), e);
            }
        }
    }

    /**
     * Captures the state now, and writes it on the transfer executor. Group's thread.
     *
     * @return completes when the file is on disk, or the failure is logged
     */
    public static CompletableFuture<Void> take(MemberContext context, GroupState state) {
        return CompletableFuture.runAsync(
                new FailureBackup(context, state)::save, context.executors().transfer());
    }

    private void save() {
        Path file = directory
                .path()
                .resolve("failed-" + group + "-" + Long.toHexString(head.view().line()) + "-" + head.lastIndex()
                        + ".backup");
        LOG.info("group={} is saving the state of the failed member in {}", group, file);
        Map<String, Spool> spools = new TreeMap<>();
        try {
            snapshots.forEach((name, snapshot) -> spools.put(name, spool(name, snapshot)));
            // A full disk is not the model's fault, and a file without that model would hide a complete one elsewhere.
            for (Spool spool : spools.values()) {
                spool.checkWritten();
            }
            Map<String, Snapshot> parts = new TreeMap<>();
            spools.forEach((name, spool) -> parts.put(name, out -> spool.open().transferTo(out)));
            parts.keySet().removeAll(omitted.keySet());
            write(GroupSnapshot.of(head, parts), file);
            LOG.warn(
                    "CONSORT-H422 group={} the state of the failed member is saved in {}{}. If no member is left, see 'All members of a group in memory have failed' in docs/operations/backup.md",
                    group,
                    file,
                    omitted.isEmpty() ? "" : ", without the models " + omitted);
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("CONSORT-H423 group={} the state of the failed member can't be saved in {}", group, file, e);
        } finally {
            spools.values().forEach(ChunkSender::discard);
        }
    }

    private Spool spool(String model, Snapshot snapshot) {
        Spool spool = new Spool(directory.unrestricted());
        try (snapshot) {
            snapshot.writeTo(spool.output());
        } catch (IOException | RuntimeException | Error e) {
            ChunkSender.discard(spool);
            omitted.put(model, e);
        }
        return spool;
    }

    /** The file appears only when it is complete, and never replaces another one. */
    private void write(GroupSnapshot snapshot, Path file) throws IOException {
        PrivateDirectory.create(directory.path());
        Path partial = Files.createTempFile(directory.path(), "failed-", ".partial");
        try {
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                BackupFile.write(group, snapshot::writeTo, List.of(), Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
