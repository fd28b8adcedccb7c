package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.Objects;
import org.consort.links.TransportCounters;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/**
 * The receive buffer of one inbound link. The socket writes straight into a large buffer, and frames are delivered as
 * ranges of it. Only a frame that does not fit at the end of the buffer is moved, to the start of the next buffer.
 *
 * <p>As long as no other holder retains the buffer's slab, the buffer is reused from its start. Otherwise new data is
 * read in after the retained data, and a new buffer is allocated when this buffer is full.
 *
 * <p>Netty allocates memory before each read. This class is an allocator so that Netty gets the same buffer each time,
 * with one more reference. Until {@link #open} it returns small ordinary buffers, for the handshake. With TLS, the
 * socket reads encrypted data into temporary buffers, and {@link #put} copies the decrypted data into this buffer.
 */
final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {

    /** The maximum number of full reads in a row before other links are served. */
    private static final int READS_PER_TURN = 4;

    private static final int HANDSHAKE_READ_BYTES = 512;
    /** The size of one read of encrypted data, which is enough for four full TLS records. */
    private static final int SEALED_READ_BYTES = 64 << 10;

    private final ByteBufAllocator memory;
    private final int baseBytes;
    private final TransportCounters counters;
    private boolean opened;
    private boolean sealed;
    private @Nullable ByteBuf buffer;
    private @Nullable Slab slab;
    private int start;
    private int frameBytes;

    ReceiveBuffer(TransportContext context) {
        super(READS_PER_TURN);
        this.memory = context.memory();
        this.baseBytes = context.settings().receiveBufferBytes();
        this.counters = context.counters();
    }

    /**
     * Switches from the handshake's small buffers to the large receive buffer.
     *
     * @param overTls true if {@link #put} writes decrypted data into the buffer; false if the socket writes into it
     *     directly
     */
    void open(boolean overTls) {
        opened = true;
        sealed = overTls;
    }

    /** Copies as much decrypted data into the buffer as fits. More room becomes available when frames are consumed. */
    void put(ByteBuf unsealed) {
        ByteBuf room = ensureWritable();
        room.writeBytes(unsealed, Math.min(unsealed.readableBytes(), room.writableBytes()));
        room.release();
    }

    /** Releases this object's reference to the buffer. The slab stays valid for other holders. */
    void close() {
        opened = false;
        buffer = null;
        if (slab != null) {
            slab.release();
            slab = null;
        }
    }

    /** Returns the slab that holds the bytes that were read from the connection. */
    Slab slab() {
        return Objects.requireNonNull(slab, "nothing was read");
    }

    /** The offset of the first byte that was not consumed. */
    int start() {
        return start;
    }

    /** The number of bytes that were read and not consumed. */
    int available() {
        return buffer == null ? 0 : buffer.writerIndex() - start;
    }

    /** Returns the little-endian 4-byte integer at {@link #start}. */
    int number() {
        return Objects.requireNonNull(buffer, "nothing was read").getIntLE(start);
    }

    void consume(int bytes) {
        start += bytes;
    }

    /**
     * Sets the total length of the frame that begins at the first unconsumed byte. The caller must have checked the
     * length, and passes 0 if it is not known yet.
     */
    void expect(int bytes) {
        frameBytes = bytes;
    }

    /** Returns the buffer, with room for the next read. The buffer is retained once for the caller. */
    private ByteBuf ensureWritable() {
        ByteBuf current = buffer;
        if (current == null) {
            return newBuffer(baseBytes).retain();
        }
        int partial = current.writerIndex() - start;
        boolean unshared = slab().holders() == 1;
        if (partial == 0 && current.capacity() > baseBytes) {
            return roll(current, partial, unshared).retain();
        }
        if (partial == 0 && unshared) {
            current.clear();
            start = 0;
        }
        int missing = frameBytes - partial;
        int useful = missing > 0 ? Math.min(missing, baseBytes) : baseBytes / 4;
        return (current.writableBytes() < useful ? roll(current, partial, unshared) : current).retain();
    }

    private ByteBuf roll(ByteBuf current, int partial, boolean unshared) {
        // Grow the buffer for a very large frame only as its data arrives, because the announced length can't be
        // trusted.
        int wanted = Math.min(frameBytes, Math.max(4 * baseBytes, 2 * partial));
        int capacity = Math.max(wanted, baseBytes);
        if (unshared && capacity == current.capacity()) {
            current.readerIndex(start).discardReadBytes();
            start = 0;
            return current;
        }
        Slab last = slab();
        ByteBuf next = newBuffer(capacity);
        next.writeBytes(current, start, partial);
        start = 0;
        last.release();
        return next;
    }

    /**
     * Switches to a new buffer if another holder has retained the current buffer's slab. Must not be called within a
     * read.
     */
    void releaseSlabs() {
        ByteBuf current = buffer;
        if (current == null || slab().holders() == 1) {
            return;
        }
        Slab last = slab();
        int partial = current.writerIndex() - start;
        newBuffer(current.capacity()).writeBytes(current, start, partial);
        start = 0;
        last.release();
    }

    private ByteBuf newBuffer(int capacity) {
        counters.receiveBuffers.increment();
        ByteBuf made = memory.directBuffer(capacity, capacity);
        buffer = made;
        slab = Slab.of(made.nioBuffer(0, capacity), bytes -> made.release());
        return made;
    }

    @Override
    public MaxMessageHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                if (opened && !sealed) {
                    return ensureWritable();
                }
                return allocator.directBuffer(opened ? SEALED_READ_BYTES : HANDSHAKE_READ_BYTES);
            }

            @Override
            public int guess() {
                return sealed ? SEALED_READ_BYTES : baseBytes;
            }
        };
    }
}
