package org.consort.host.storage;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.consort.View;
import org.consort.host.runtime.DataDirectory;
import org.consort.host.runtime.PrivateDirectory;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what this side of a partition orders from the fork on, so that nothing is dropped silently if it has to
 * yield. The group's thread only copies the bytes; they are written on an executor that no task occupies for long.
 *
 * <p>The file is bounded, so that a member that stays silent does not fill the disks of the others. When it gets too
 * long, or would use space that a log has reserved, it is deleted, and this member saves its whole state if it has to
 * yield.
 *
 * <p>The file: a header {@code [text group][long line][long first index]}, then records
 * {@code [byte 1][long index][int origin][int entries][bytes with their length]} for blocks and {@code [byte 2][view]} for views.
 */
public final class DivergenceLog {

    private static final Logger LOG = LoggerFactory.getLogger(DivergenceLog.class);

    /** Length above which a file is not worth its space: the state is saved instead. */
    static final long LIMIT_BYTES = 16L << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    private final String group;
    private final DataDirectory directory;
    private final Executor executor;
    private final AtomicLong queuedBytes = new AtomicLong();
    private @Nullable Recording recording;

    /** One file. Only the executor uses the stream. */
    private static final class Recording {
        final Path path;
        final boolean pinned;
        long entries;
        long bytes;
        volatile boolean incomplete;
        /** This side has yielded, so the file may be the only copy of its entries. */
        volatile boolean kept;
        /** How much the executor may write before it checks the free space again. */
        long allowedBytes;

        @Nullable
        OutputStream out;

        Recording(Path path, boolean pinned) {
            this.path = path;
            this.pinned = pinned;
        }
    }

    public DivergenceLog(String group, DataDirectory directory, Executor executor) {
        this.group = group;
        this.directory = directory;
        this.executor = executor;
    }

    /** Bytes that wait to be written. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /**
     * The group forked: from this view on, this side has its own line.
     *
     * @param pinned whether to keep recording even when nobody is missing
     */
    public void fork(View view, boolean pinned) {
        if (recording != null) {
            return;
        }
        String line = Long.toHexString(view.line());
        Recording begun = new Recording(directory.path().resolve("divergence-" + group + "-" + line + ".log"), pinned);
        recording = begun;
        byte[] header = new ByteWriter()
                .putText(group)
                .putLong(view.line())
                .putLong(view.index())
                .toBytes();
        executor.execute(() -> begin(begun, header));
    }

    /** Others may lack entries from before this recording began: the whole state is saved if this side has to yield. */
    public void lacksBeginning() {
        Recording now = recording;
        if (now != null && !now.incomplete) {
            now.incomplete = true;
            executor.execute(() -> delete(now));
        }
    }

    /**
     * A new view: one that lacks a member that may be alive starts a file, whatever the policy, since an operator may force the missing members to
     * continue. A complete view needs no file.
     */
    public void entered(View view, View before, boolean anyMissing) {
        boolean splits = view.policy() == View.Policy.LAST_SURVIVOR && view.line() != before.line();
        if (splits || anyMissing) {
            fork(view, false);
        } else {
            whole();
        }
        view(view);
    }

    public void block(Block block, long firstIndex) {
        Recording to = recording;
        if (to != null) {
            to.entries += block.entries();
            if (to.incomplete || isTooLong(to, block.length())) {
                return;
            }
            ByteWriter record = new ByteWriter()
                    .putByte(1)
                    .putLong(firstIndex)
                    .putInt(block.origin())
                    .putInt(block.entries());
            byte[] bytes = record.putBytes(block.bytes()).toBytes();
            queue(to, bytes);
        }
    }

    private boolean isTooLong(Recording to, int more) {
        to.bytes += more;
        if (to.bytes > LIMIT_BYTES) {
            LOG.info(
                    "group={} divergence={} dropped: it is too long; the state is saved if this side has to yield",
                    group,
                    to.path);
            to.incomplete = true;
            executor.execute(() -> delete(to));
        }
        return to.incomplete;
    }

    private void queue(Recording to, byte[] bytes) {
        queuedBytes.addAndGet(bytes.length);
        executor.execute(() -> {
            queuedBytes.addAndGet(-bytes.length);
            write(to, bytes);
        });
    }

    void view(View view) {
        Recording to = recording;
        if (to != null) {
            ByteWriter record = new ByteWriter().putByte(2);
            org.consort.host.wire.ViewCodec.write(record, view);
            queue(to, record.toBytes());
        }
    }

    /**
     * Keeps the file: this side has yielded.
     *
     * @return false if there is no file with everything that only this side has ordered
     */
    public boolean keep(BiConsumer<Path, Long> then) {
        Recording kept = recording;
        recording = null;
        if (kept == null) {
            return false;
        }
        // Set before the other flag is read: see hasSpace.
        kept.kept = true;
        boolean complete = !kept.incomplete;
        if (complete) {
            long entries = kept.entries;
            executor.execute(() -> {
                close(kept);
                then.accept(kept.path, entries);
            });
        }
        return complete;
    }

    /** Where the state goes if the entries are not on file. */
    public static Path stateFile(DataDirectory directory, String group, View view) {
        return directory.path().resolve("divergence-" + group + "-" + Long.toHexString(view.line()) + ".snapshot");
    }

    /** No member is missing any more that may be alive elsewhere. */
    void whole() {
        Recording now = recording;
        if (now != null && !now.pinned) {
            LOG.info("group={} divergence={} dropped: the group is complete again", group, now.path);
            drop();
        }
    }

    /** True if this side may have to yield everything that is recorded, whichever members are present. */
    public boolean isPinned() {
        return recording != null && recording.pinned;
    }

    /** Drops the file. */
    public void drop() {
        Recording dropped = recording;
        recording = null;
        if (dropped != null) {
            executor.execute(() -> delete(dropped));
        }
    }

    private void delete(Recording dropped) {
        close(dropped);
        try {
            Files.deleteIfExists(dropped.path);
        } catch (IOException e) {
            LOG.warn("CONSORT-H207 group={} divergence={} can't be deleted", group, dropped.path, e);
        }
    }

    private void begin(Recording begun, byte[] header) {
        try {
            PrivateDirectory.create(directory.path());
            begun.out = new BufferedOutputStream(Files.newOutputStream(begun.path), BUFFER_BYTES);
            write(begun, header);
        } catch (IOException e) {
            LOG.error(
                    "CONSORT-H208 group={} divergence={} can't be written: a divergence would not be recorded",
                    group,
                    begun.path,
                    e);
            begun.incomplete = true;
        }
    }

    private void write(Recording to, byte[] bytes) {
        OutputStream out = to.out;
        if (out == null) {
            return;
        }
        if (!hasSpace(to, bytes.length)) {
            delete(to);
            return;
        }
        try {
            out.write(bytes);
        } catch (IOException e) {
            LOG.error("CONSORT-H208 group={} divergence={} can't be written any more", group, to.path, e);
            to.incomplete = true;
            delete(to);
        }
    }

    private boolean hasSpace(Recording to, int bytes) {
        to.allowedBytes -= bytes;
        if (to.allowedBytes >= 0 || to.kept) {
            return true;
        }
        try {
            directory.checkSpace(bytes + 2L * BUFFER_BYTES);
            to.allowedBytes = BUFFER_BYTES;
            return true;
        } catch (IOException e) {
            LOG.warn("CONSORT-H208 group={} divergence={} can't be written: {}", group, to.path, e.getMessage());
            // Either keep() sees this flag and the whole state is saved, or the file is completed.
            to.incomplete = true;
            return to.kept;
        }
    }

    private void close(Recording recording) {
        OutputStream out = recording.out;
        recording.out = null;
        if (out != null) {
            try {
                out.close();
            } catch (IOException e) {
                LOG.error(
                        "CONSORT-H208 group={} divergence={} is incomplete: its end can't be written",
                        group,
                        recording.path,
                        e);
                recording.incomplete = true;
            }
        }
    }
}
