package org.consort.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import org.consort.MemberId;
import org.consort.spi.protocol.EngineContext;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether this node can run Ratis. It checks the disk, and commits an entry in a trial group with one member.
 * The trial also loads Ratis's classes, which would otherwise add a second or two to the pause of the first switch to
 * Ratis.
 */
final class Preparation {

    private final RatisSettings settings;
    private final MemberId self;
    private final EngineContext context;
    private final Workers workers;
    private final CompletableFuture<Boolean> diskChecked = new CompletableFuture<>();
    private @Nullable RatisServer trial;

    Preparation(RatisSettings settings, MemberId self, EngineContext context, Workers workers) {
        this.settings = settings;
        this.self = self;
        this.context = context;
        this.workers = workers;
        ExecutorService worker = workers.create(self);
        worker.execute(this::checkDisk);
        worker.shutdown();
    }

    private void checkDisk() {
        try {
            Path directory = context.createTempDirectory();
            long freeBytes = directory.toFile().getUsableSpace();
            Files.delete(directory);
            long neededBytes = settings.logBytes() + 4 * settings.segmentBytes();
            if (freeBytes < neededBytes) {
                throw new IOException(
                        "Ratis needs " + (neededBytes >> 10) + " KiB in " + directory.getParent() + ", but only "
                                + (freeBytes >> 10) + " KiB are free. Free some space, or lower ratis.log.bytes");
            }
            diskChecked.complete(true);
        } catch (IOException e) {
            diskChecked.completeExceptionally(e);
        }
        context.wakeUp();
    }

    boolean isDone() throws IOException {
        try {
            if (!diskChecked.getNow(false)) {
                return false;
            }
        } catch (CompletionException e) {
            throw (IOException) Objects.requireNonNull(e.getCause());
        }
        if (!workers.isWarm().get() && !hasCommitted()) {
            return false;
        }
        workers.isWarm().set(true);
        close();
        return true;
    }

    private boolean hasCommitted() {
        if (trial == null) {
            trial = new RatisServer(settings, self, UUID.randomUUID(), context, workers.create(self));
            trial.start(List.of(self), new FrameRpc(new Outbox(context, 0), settings));
        }
        if (trial.status().canReconfigure()) {
            trial.submit(new byte[1], () -> {});
        }
        return !trial.commits().drain().isEmpty();
    }

    void close() {
        if (trial != null) {
            trial.close();
            trial = null;
        }
    }
}
