package org.consort.scheduler.checkpoint;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardCopyOption;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consort.internal.FileTrees;

/**
 * The directory in which a command writes its checkpoints. A checkpoint is complete when it is renamed to a matching name. A file that is written
 * under such a name may be incomplete at any time, so this class watches for that mistake. Not thread-safe.
 */
public final class CheckpointDirectory implements AutoCloseable {

    /** The command does not rename its checkpoints into place. */
    public static final class WrittenInPlaceException extends Exception {

        private static final long serialVersionUID = 1L;

        WrittenInPlaceException(Path name) {
            super("checkpoint '" + name + "' was written in place: write it in $CONSORT_CHECKPOINT_DIR under a name"
                    + " that does not match the pattern, then rename it");
        }
    }

    /** File times are coarse. Within one tick, {@code restart.10} is newer than {@code restart.9}. */
    private static final Comparator<Found> AGE = Comparator.comparing(Found::modified)
            .thenComparingInt(found -> found.path().toString().length())
            .thenComparing(Found::path);

    private record Found(Path path, FileTime modified) {}

    private final Path path;
    private final Path taken;
    private final PathMatcher matcher;
    private final WatchService watcher;

    /** A rename is reported as a deletion, followed directly by a creation. After lost events, anything is possible. */
    private boolean mayBeRenaming;

    /** Creates the directory in that of an attempt. */
    public CheckpointDirectory(Path attempt, PathMatcher matcher) throws IOException {
        this.path = Files.createDirectories(attempt.resolve("checkpoints"));
        this.taken = Files.createDirectories(attempt.resolve("taken"));
        this.matcher = matcher;
        this.watcher = path.getFileSystem().newWatchService();
        try {
            path.register(watcher, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
        } catch (IOException e) {
            watcher.close();
            throw e;
        }
    }

    public Path path() {
        return path;
    }

    /** Moves the newest checkpoint out of the command's reach, if there is a new one, and deletes all older ones. */
    public Optional<Path> takeNewest() throws IOException, WrittenInPlaceException {
        checkWrites();
        List<Found> all = new ArrayList<>();
        for (Path file : FileTrees.list(path)) {
            if (matcher.matches(file.getFileName())) {
                all.add(new Found(file, Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS)));
            }
        }
        all.sort(AGE);
        Optional<Path> newest = Optional.empty();
        for (Found found : all) {
            deleteTaken();
            Path target = taken.resolve(found.path().getFileName());
            newest = Optional.of(Files.move(found.path(), target, StandardCopyOption.ATOMIC_MOVE));
        }
        return newest;
    }

    /** Deletes what {@link #takeNewest} has returned. */
    public void deleteTaken() throws IOException {
        for (Path file : FileTrees.list(taken)) {
            FileTrees.delete(file);
        }
    }

    /** Throws if the command has created or changed something under a matching name. */
    public void checkWrites() throws WrittenInPlaceException {
        for (WatchKey key = watcher.poll(); key != null; key = watcher.poll()) {
            for (WatchEvent<?> event : key.pollEvents()) {
                boolean matches = event.context() instanceof Path name && matcher.matches(name);
                if (matches && (event.kind() == ENTRY_MODIFY || event.kind() == ENTRY_CREATE && !mayBeRenaming)) {
                    throw new WrittenInPlaceException((Path) event.context());
                } else if (event.kind() != ENTRY_MODIFY) {
                    mayBeRenaming = !matches && event.kind() != ENTRY_CREATE;
                }
            }
            key.reset();
        }
    }

    @Override
    public void close() throws IOException {
        watcher.close();
    }
}
