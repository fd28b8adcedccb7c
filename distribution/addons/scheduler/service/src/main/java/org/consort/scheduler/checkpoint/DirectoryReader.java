package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.consort.scheduler.archive.Tar;

/**
 * Reads chunks of archives that exist only as directories, by running {@code tar}. Each reader requests the chunks in
 * order, so its {@code tar} process is kept running between requests. Thread-safe.
 */
final class DirectoryReader {

    private static final int MAX_IDLE = 16;

    private record Cursor(Path directory, long offset, InputStream in) {}

    private final Deque<Cursor> idle = new ConcurrentLinkedDeque<>();

    /** Reads part of a directory's archive. Returns fewer than {@code length} bytes only at the end of the archive. */
    byte[] read(Path directory, long offset, int length) throws IOException {
        Cursor cursor = take(directory, offset);
        boolean hasMore = false;
        try {
            // Skip to the offset by reading, because a pipe does not support seeking.
            for (long left = offset - cursor.offset(); left > 0; left -= length) {
                if (cursor.in().readNBytes((int) Math.min(left, length)).length == 0) {
                    break;
                }
            }
            byte[] bytes = cursor.in().readNBytes(length);
            hasMore = bytes.length == length;
            return bytes;
        } finally {
            if (hasMore) {
                idle.add(new Cursor(directory, offset + length, cursor.in()));
                trim(MAX_IDLE);
            } else {
                cursor.in().close();
            }
        }
    }

    private Cursor take(Path directory, long offset) throws IOException {
        for (Cursor cursor : idle) {
            if (cursor.directory().equals(directory) && cursor.offset() == offset && idle.remove(cursor)) {
                return cursor;
            }
        }
        return new Cursor(directory, 0, Tar.packReproducibly(directory));
    }

    /** Stops the {@code tar} processes that have been idle longest, until at most {@code kept} are left. */
    void trim(int kept) throws IOException {
        while (idle.size() > kept) {
            Cursor oldest = idle.poll();
            if (oldest != null) {
                oldest.in().close();
            }
        }
    }
}
