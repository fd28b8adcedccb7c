package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.consort.spi.Frame;
import org.consort.spi.Slab;

/**
 * Packs frames into a few large buffers. Small data is copied; large ranges of slabs are passed on between the copies,
 * without copying. The order of the bytes is the order of the calls.
 */
final class SendBuffer {

    /** Below this, copying is cheaper than one more buffer in a gathering write. */
    static final int COPY_LIMIT_BYTES = 4096;

    private static final int BLOCK_BYTES = 128 * 1024;
    private static final int USEFUL_BYTES = 1024;

    private final ByteBufAllocator memory;
    private final Consumer<ByteBuf> out;
    private ByteBuf block;
    private ByteBuffer bytes;
    private int written;

    /** Allocates the first block; {@link #free} releases the last one. */
    SendBuffer(ByteBufAllocator memory, Consumer<ByteBuf> out) {
        this.memory = memory;
        this.out = out;
        this.block = memory.directBuffer(BLOCK_BYTES, BLOCK_BYTES);
        this.bytes = view(block);
    }

    private static ByteBuffer view(ByteBuf block) {
        return block.nioBuffer(0, BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    void put(int number) {
        ensureWritable(Integer.BYTES);
        bytes.putInt(number);
    }

    /** Appends the frame, without its length. */
    void put(Frame frame) {
        if (frame.length() <= COPY_LIMIT_BYTES) {
            ensureWritable(frame.length());
            frame.writeTo(bytes);
            return;
        }
        int field = 0;
        for (int range = 0; range < frame.ranges(); range++) {
            copy(frame.fields(), field, frame.fieldEnd(range) - field);
            field = frame.fieldEnd(range);
            put(frame.slab(range), frame.offset(range), frame.rangeLength(range));
        }
        copy(frame.fields(), field, frame.fieldPosition() - field);
    }

    private void put(Slab slab, int offset, int length) {
        if (length <= COPY_LIMIT_BYTES || !SlabByteBuf.fits(slab)) {
            copy(slab.bytes(), offset, length);
            return;
        }
        cut();
        out.accept(SlabByteBuf.of(slab, offset, length));
    }

    private void copy(ByteBuffer from, int offset, int length) {
        int done = 0;
        while (done < length) {
            ensureWritable(Math.min(length - done, USEFUL_BYTES));
            int part = Math.min(length - done, bytes.remaining());
            int at = bytes.position();
            bytes.put(at, from, offset + done, part);
            bytes.position(at + part);
            done += part;
        }
    }

    private void ensureWritable(int needed) {
        if (bytes.remaining() < needed) {
            cut();
            renew();
        }
    }

    /** Replaces the block. If there is no memory for a new one, the old one stays in use. */
    private void renew() {
        ByteBuf next = memory.directBuffer(BLOCK_BYTES, BLOCK_BYTES);
        block.release();
        block = next;
        bytes = view(block);
        written = 0;
    }

    /** The number of bytes that were copied and not passed on yet. */
    int waiting() {
        return bytes.position() - written;
    }

    /** Passes on what was copied. */
    void cut() {
        int waiting = waiting();
        if (waiting > 0) {
            block.setIndex(0, BLOCK_BYTES);
            out.accept(block.retainedSlice(written, waiting));
            written += waiting;
        }
    }

    /**
     * Reuses the block from its start if all that was passed on has been sent: memory that is in the cache is cheap. A
     * block that Netty wraps to find leaks, one in 128, is replaced instead. Such a block records the stack trace of
     * every use, and so keeps the classes on the stack in memory, even those of modules that were updated long ago.
     */
    void rewind() {
        if (block.refCnt() > 1 || waiting() > 0) {
            return;
        }
        if (block.unwrap() != null) {
            renew();
        } else {
            bytes.clear();
            written = 0;
        }
    }

    void free() {
        block.release();
    }
}
