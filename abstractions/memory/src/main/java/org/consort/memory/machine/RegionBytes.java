package org.consort.memory.machine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.consort.spi.memory.RegionView;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a region in chunks of 64 KiB, which are allocated when something is written to them. The group's thread
 * writes; any thread reads, without a lock.
 *
 * <p>The region has a stamp, which is even between two entries and odd while an entry is being written. A reader uses
 * the stamp to check whether all bytes that it read belong to one log position (a sequence lock: Lameter 2005; Boehm
 * 2012 on what it needs from a memory model). Fences keep the writes of an entry between its two changes of the stamp,
 * and the reads of a reader between its two reads of the stamp. So a reader that has seen a byte of an entry also sees
 * the stamp of the entry's beginning, and all earlier entries. An entry that writes to several regions makes all their
 * stamps odd before it writes the first byte.
 *
 * <p>A snapshot copies the table of chunks. The first later write to a chunk copies the chunk, unless the snapshot has
 * already written it out ({@link FrozenChunks}).
 */
final class RegionBytes implements RegionView {

    static final int CHUNK_WORDS = 1 << 13;
    static final long CHUNK_BYTES = (long) CHUNK_WORDS * Long.BYTES;

    private static final int CHUNK_SHIFT = 13;
    private static final VarHandle CHUNK = MethodHandles.arrayElementVarHandle(long[][].class);
    private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);
    private static final VarHandle STAMP;

    static {
        try {
            STAMP = MethodHandles.lookup().findVarHandle(RegionBytes.class, "stamp", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /**
     * A snapshot that shares the chunks of this region. In the snapshot, the chunks are numbered from {@code first} on.
     */
    private record Share(FrozenChunks snapshot, int first) {}

    private final String name;
    private final long id;
    private final long sizeBytes;
    private final long[] @Nullable [] chunks;
    private final int[] madeAt;
    private final List<Share> snapshots = new CopyOnWriteArrayList<>();
    private int shares;
    private final AtomicLong allocatedBytes = new AtomicLong();

    @SuppressWarnings("UnusedVariable") // Accessed only through the VarHandle STAMP.
    private long stamp;

    RegionBytes(String name, long id, long sizeBytes) {
        this.name = name;
        this.id = id;
        this.sizeBytes = sizeBytes;
        int count = (int) ((sizeBytes + CHUNK_BYTES - 1) / CHUNK_BYTES);
        this.chunks = new long[count][];
        this.madeAt = new int[count];
    }

    String name() {
        return name;
    }

    /** The memory that the region takes. */
    long allocatedBytes() {
        return allocatedBytes.get();
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public long stamp() {
        return (long) STAMP.getAcquire(this);
    }

    @Override
    public long word(long number) {
        long[] chunk = chunks[(int) (number >>> CHUNK_SHIFT)];
        return chunk == null ? 0 : chunk[(int) number & CHUNK_WORDS - 1];
    }

    @Override
    public void copy(long offset, byte[] into) {
        for (int done = 0; done < into.length; ) {
            long at = offset + done;
            int words = wholeWords(at, into.length - done);
            if (words == 0) {
                into[done++] = (byte) bits(at, 1);
                continue;
            }
            long[] chunk = chunks[chunkOf(at)];
            if (chunk == null) {
                Arrays.fill(into, done, done + words * Long.BYTES, (byte) 0);
            } else {
                ByteBuffer.wrap(into, done, words * Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asLongBuffer()
                        .put(chunk, wordOf(at), words);
            }
            done += words * Long.BYTES;
        }
    }

    @Override
    public boolean validate(long seen) {
        VarHandle.acquireFence();
        // If the read began at an odd stamp, this compares with a stamp of the past. For ENDED, it compares with -2.
        return (long) STAMP.getOpaque(this) == (seen & ~1L);
    }

    // The following methods run on the group's thread.

    /** Makes the stamp odd, to signal to readers that an entry is being written. */
    void begin() {
        STAMP.setRelease(this, (long) STAMP.get(this) + 1);
        VarHandle.storeStoreFence();
    }

    /** Makes the stamp even again, to signal to readers that the entry has been written. */
    void end() {
        STAMP.setRelease(this, (long) STAMP.get(this) + 1);
    }

    /** Invalidates the region and frees its bytes, even if readers still hold this object. */
    void close() {
        STAMP.setRelease(this, ENDED);
        allocatedBytes.set(0);
        for (int number = 0; number < chunks.length; number++) {
            long[] chunk = chunks[number];
            if (chunk != null) {
                // Called for its side effect: the snapshots that still need this chunk must account for its memory from
                // now on.
                isKept(number, chunk);
            }
            CHUNK.setRelease(chunks, number, (long[]) null);
        }
    }

    /** Copies {@code length} bytes into the region, starting from the given position in a little-endian buffer. */
    void write(long offset, ByteBuffer from, int position, int length) {
        for (int done = 0; done < length; ) {
            long at = offset + done;
            int source = position + done;
            int words = wholeWords(at, length - done);
            if (words > 1) {
                from.slice(source, words * Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asLongBuffer()
                        .get(own(chunkOf(at)), wordOf(at), words);
                done += words * Long.BYTES;
            } else {
                int count = Math.min(Long.BYTES - (int) (at & 7), length - done);
                write(at, count, count == Long.BYTES ? from.getLong(source) : bits(from, source, count));
                done += count;
            }
        }
    }

    /** Writes the low {@code count} bytes of {@code bits}. The target bytes must lie within one word. */
    void write(long offset, int count, long bits) {
        long[] chunk = own(chunkOf(offset));
        int at = wordOf(offset);
        int shift = (int) (offset & 7) * 8;
        long mask = -1L >>> Long.SIZE - 8 * count << shift;
        WORD.setRelease(chunk, at, chunk[at] & ~mask | bits << shift & mask);
    }

    /** Returns {@code count} bytes at the offset as a little-endian number. The bytes must lie within one word. */
    long bits(long offset, int count) {
        return word(offset >>> 3) >>> (offset & 7) * 8 & -1L >>> Long.SIZE - 8 * count;
    }

    private static long bits(ByteBuffer from, int position, int count) {
        long bits = 0;
        for (int i = 0; i < count; i++) {
            bits |= (from.get(position + i) & 0xffL) << 8 * i;
        }
        return bits;
    }

    /** Returns how many whole words of a range lie in its first chunk, or 0 if the range does not begin at a word. */
    private static int wholeWords(long offset, int length) {
        return (offset & 7) != 0 ? 0 : Math.min(length / Long.BYTES, CHUNK_WORDS - wordOf(offset));
    }

    private static int chunkOf(long offset) {
        return (int) (offset >>> CHUNK_SHIFT + 3);
    }

    private static int wordOf(long offset) {
        return (int) (offset >>> 3) & CHUNK_WORDS - 1;
    }

    private long[] own(int number) {
        long[] chunk = chunks[number];
        if (chunk == null) {
            chunk = new long[wordsOf(number)];
            allocatedBytes.addAndGet((long) chunk.length * Long.BYTES);
        } else if (madeAt[number] == shares) {
            return chunk;
        } else if (isKept(number, chunk)) {
            chunk = chunk.clone();
        }
        madeAt[number] = shares;
        CHUNK.setRelease(chunks, number, chunk);
        return chunk;
    }

    private boolean isKept(int number, long[] chunk) {
        boolean kept = false;
        for (Share share : snapshots) {
            kept |= share.snapshot().keeps(share.first() + number, chunk);
        }
        return kept;
    }

    /**
     * Returns the number of 8-byte words in the chunk with the given number. The last chunk may be shorter than the
     * others.
     */
    int wordsOf(int number) {
        long words = (sizeBytes + Long.BYTES - 1) / Long.BYTES;
        return (int) Math.min(CHUNK_WORDS, words - (long) number * CHUNK_WORDS);
    }

    int chunkCount() {
        return chunks.length;
    }

    /**
     * Gives the current chunks to a snapshot, which numbers them from {@code first} on. The chunks are not modified
     * until {@link #thaw}, or until the snapshot has written them out.
     */
    void freeze(FrozenChunks snapshot, int first, AtomicReferenceArray<long[]> into) {
        shares++;
        for (int number = 0; number < chunks.length; number++) {
            into.setPlain(first + number, chunks[number]);
        }
        snapshots.add(new Share(snapshot, first));
    }

    /** Stops preserving chunks for a snapshot that no longer needs them. May be called on any thread. */
    void thaw(FrozenChunks snapshot) {
        snapshots.removeIf(share -> share.snapshot() == snapshot);
    }

    /** Returns true if the chunk with the given number is allocated, which happens when it is first written. */
    boolean has(int number) {
        return chunks[number] != null;
    }

    /** Installs a chunk that was read from a snapshot. Must be called before other threads can see this region. */
    void adopt(int number, long[] chunk) {
        chunks[number] = chunk;
        allocatedBytes.addAndGet((long) chunk.length * Long.BYTES);
    }
}
