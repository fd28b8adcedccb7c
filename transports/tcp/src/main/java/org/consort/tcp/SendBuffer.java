package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.consort.spi.Frame;
import org.consort.spi.Slab;

/**
 * Packs outgoing frames into a few large buffers for the socket. Small data is copied into a shared block, and large
 * slab ranges are passed to the socket between the copied parts, without copying. The bytes are passed on in the order
 * of the calls.
 */
final class SendBuffer {

    /** The size up to which data is copied, because copying is cheaper than one more buffer in a gathering write. */
    static final int COPY_LIMIT_BYTES = 4096;

    private static final int BLOCK_BYTES = 128 * 1024;
    private static final int USEFUL_BYTES = 1024;

    private final ByteBufAllocator memory;
    private final Consumer<ByteBuf> out;
    private ByteBuf block;
    private ByteBuffer bytes;
    private int written;

    /**
     * Creates a send buffer, and allocates its first block. The caller must call {@link #free} to release the last
     * block.
     */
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

    /**
     * Replaces the current block with a new block. Allocates before it releases, so that the old block is still valid
     * if the allocation throws.
     */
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

    /** Passes the bytes that were copied since the last call to the socket. */
    void cut() {
        int waiting = waiting();
        if (waiting > 0) {
            block.setIndex(0, BLOCK_BYTES);
            out.accept(block.retainedSlice(written, waiting));
            written += waiting;
        }
    }

    /**
     * Reuses the block from its start if all of its data has been sent, because memory that is already in the CPU cache
     * is cheap to write. Netty wraps one block in 128 for leak detection, and such a block is replaced instead. It
     * records the stack trace of every use, and so would keep the classes on those stacks in memory, even classes of
     * modules that were updated long ago.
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
