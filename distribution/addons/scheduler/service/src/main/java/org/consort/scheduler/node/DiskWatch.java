package org.consort.scheduler.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.process.CommandProcess;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Keeps jobs from filling the disk that holds their directories, and possibly the group's log. It pauses all commands
 * when half of the reserved disk space is used, and resumes them when the whole reserve is free again. A command can
 * fill the rest of the disk between two checks, so a preallocated ballast file is deleted at that point to free some
 * space. Thread-safe.
 */
final class DiskWatch {

    private static final Logger LOG = PlainTextLogger.of(DiskWatch.class);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int RESERVE_PER_BALLAST = 4;

    private final Path root;
    private final Path ballast;
    private final CheckpointStore store;
    private final Set<CommandProcess> commands = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> added = new CompletableFuture<>();
    private volatile boolean isFull;
    private volatile boolean isNeeded;

    /** The intended size of the ballast file, which is set even if the file could not be created. */
    private long ballastBytes;

    DiskWatch(Path root, CheckpointStore store) {
        this.root = root;
        this.ballast = root.resolve("ballast");
        this.store = store;
    }

    /** Registers a command, so that it is paused while the disk is full. The command is removed when it ends. */
    void add(CommandProcess command) {
        commands.add(command);
        command.ended().thenRun(() -> commands.remove(command));
        added.complete(null);
    }

    /** Records that this member runs jobs, and therefore needs the ballast file. */
    void expectCommands() {
        isNeeded = true;
        added.complete(null);
    }

    boolean isFull() {
        return isFull;
    }

    /** Returns a message that explains why commands are paused and how to fix that; empty if none are paused. */
    Optional<String> problem() {
        return isFull && !commands.isEmpty()
                ? Optional.of("the disk is full: free some space, cancel a job, or lower disk.reserve.bytes")
                : Optional.empty();
    }

    /** Monitors the disk until the calling thread is interrupted. */
    void run() {
        try {
            while (true) {
                added = new CompletableFuture<>();
                look();
                Blocking.await(added, commands.isEmpty() ? IDLE_NANOS : BUSY_NANOS);
            }
        } catch (InterruptedException isClosed) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() throws InterruptedException {
        long reserveBytes = store.reserveBytes();
        long freeBytes = root.toFile().getUsableSpace() - reserveBytes;
        boolean wasFull = isFull;
        // Check that the directory exists, because a missing directory also reports no usable space.
        isFull = freeBytes < (wasFull ? 0 : -reserveBytes / 2) && Files.isDirectory(root);
        commands.forEach(command -> command.hold(isFull));
        if (isFull && !wasFull) {
            LOG.warn("the disk of {} is full, so jobs are paused until disk.reserve.bytes are free", root);
        }
        try {
            if (isFull) {
                ballastBytes = 0;
                makeRoom(freeBytes + reserveBytes < reserveBytes / RESERVE_PER_BALLAST / 2);
            } else if (isNeeded && freeBytes >= 0 && ballastBytes != reserveBytes / RESERVE_PER_BALLAST) {
                ballastBytes = reserveBytes / RESERVE_PER_BALLAST;
                allocateBallast(ballastBytes);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "a job that writes very fast can fill the disk, because {} can't be used: {}",
                    ballast,
                    e.toString());
        }
    }

    /**
     * Deletes the ballast file once all commands have stopped; a write that is still in progress would otherwise use up
     * the freed space too. A command that is already ending is not paused, so it is killed if the space is critically
     * low.
     */
    private void makeRoom(boolean isCritical) throws IOException {
        if (isCritical) {
            commands.stream()
                    .filter(CommandProcess::isEnding)
                    .forEach(command -> command.end("the disk is full", Duration.ZERO));
        }
        if (Files.exists(ballast)) {
            for (CommandProcess command : commands) {
                if (!command.isStopped()) {
                    return;
                }
            }
            Files.delete(ballast);
        }
    }

    private void allocateBallast(long bytes) throws IOException, InterruptedException {
        Files.deleteIfExists(ballast);
        if (bytes > 0) {
            Process program = new ProcessBuilder("fallocate", "-l", String.valueOf(bytes), ballast.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (program.waitFor() != 0) {
                throw new IOException("fallocate has failed");
            }
        }
    }
}
