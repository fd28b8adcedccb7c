package org.consort.memory.machine;

import java.io.IOException;
import java.nio.LongBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * The chunks of all regions as they were when a snapshot was taken, numbered consecutively. One thread writes them out
 * while the group's thread continues to change the regions. Before a region changes a chunk that has not been written
 * out yet, it copies the chunk. The old chunk is then written out next, because only the snapshot still refers to it. A
 * chunk is released as soon as it has been written out.
 *
 * <p>If chunks change faster than they can be written out, old chunks may take more memory than allowed. The snapshot
 * is then aborted, so that the member does not run out of memory.
 */
final class FrozenChunks {

    /** The result of {@code next} when no chunk is left to write. */
    static final int NO_MORE = -1;

    private final List<RegionBytes> regions;
    private final AtomicReferenceArray<long[]> chunks;
    private final Queue<Integer> replaced = new ConcurrentLinkedQueue<>();
    private final Room room;
    private volatile boolean givenUp;
    private volatile boolean closed;
    private int next;

    /**
     * How much memory is available.
     *
     * @param allocatedBytes memory that the regions take
     * @param heldBytes size of the chunks that are kept only by snapshots, and no longer by regions
     * @param limitBytes maximum for both together
     */
    record Room(LongSupplier allocatedBytes, AtomicLong heldBytes, long limitBytes) {}

    /**
     * Freezes the regions' current chunks until the returned object is closed. Must be called on the group's thread.
     */
    static FrozenChunks of(List<RegionBytes> regions, Room room) {
        FrozenChunks frozen = new FrozenChunks(regions, room);
        int first = 0;
        for (RegionBytes region : regions) {
            region.freeze(frozen, first, frozen.chunks);
            first += region.chunkCount();
        }
        return frozen;
    }

    private FrozenChunks(List<RegionBytes> regions, Room room) {
        this.regions = regions;
        this.room = room;
        this.chunks = new AtomicReferenceArray<>(
                regions.stream().mapToInt(RegionBytes::chunkCount).sum());
    }

    /**
     * Returns true if the snapshot still needs this chunk unchanged, in which case the region must continue with a
     * copy. Must be called on the group's thread.
     */
    boolean keeps(int number, long[] chunk) {
        if (givenUp || closed || chunks.get(number) != chunk) {
            return false;
        }
        replaced.add(number);
        long heldBytes = room.heldBytes().addAndGet(RegionBytes.CHUNK_BYTES);
        if (heldBytes + room.allocatedBytes().getAsLong() > room.limitBytes()) {
            giveUp();
        } else if (closed) {
            forgetReplaced();
        }
        return !givenUp;
    }

    private void giveUp() {
        givenUp = true;
        for (int number = 0; number < chunks.length(); number++) {
            chunks.set(number, null);
        }
        forgetReplaced();
    }

    private void forgetReplaced() {
        while (replaced.poll() != null) {
            room.heldBytes().addAndGet(-RegionBytes.CHUNK_BYTES);
        }
    }

    /**
     * Puts the next chunk into a buffer, and returns its number. Called by the thread that writes the snapshot.
     *
     * @throws IOException if the snapshot was aborted
     */
    int next(LongBuffer into) throws IOException {
        for (Integer number = replaced.poll(); number != null; number = replaced.poll()) {
            room.heldBytes().addAndGet(-RegionBytes.CHUNK_BYTES);
            if (take(number, into)) {
                return number;
            }
        }
        while (next < chunks.length()) {
            if (take(next++, into)) {
                return next - 1;
            }
        }
        check();
        return NO_MORE;
    }

    private boolean take(int number, LongBuffer into) throws IOException {
        long[] chunk = chunks.get(number);
        if (chunk == null) {
            return false;
        }
        into.put(chunk);
        // The chunk has been copied out, so its region may modify it in place from now on.
        chunks.set(number, null);
        check();
        return true;
    }

    private void check() throws IOException {
        if (givenUp) {
            throw new IOException("the regions change faster than their snapshots can be written, and use "
                    + (room.limitBytes() >> 20) + " MiB together with them: give this JVM more memory, or write less");
        }
    }

    /** Ends the snapshot, so that the regions no longer copy chunks for it. May be called on any thread. */
    void close() {
        regions.forEach(region -> region.thaw(this));
        closed = true;
        forgetReplaced();
    }
}
