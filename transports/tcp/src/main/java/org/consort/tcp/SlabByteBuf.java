package org.consort.tcp;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.nio.ByteBuffer;
import org.consort.spi.Slab;

/**
 * Wraps a range of a slab as a Netty buffer, so that it can be written to the socket without copying. The slab is
 * retained until Netty releases the buffer. Netty does so on the group's event loop, whether the write succeeded or
 * failed.
 */
final class SlabByteBuf extends UnpooledDirectByteBuf {

    private final Slab slab;

    private SlabByteBuf(Slab slab, ByteBuffer range) {
        super(UnpooledByteBufAllocator.DEFAULT, range, range.remaining());
        this.slab = slab;
    }

    /** True if the slab's memory can be passed to the socket without copying. */
    static boolean fits(Slab slab) {
        return slab.bytes().isDirect() && !slab.bytes().isReadOnly();
    }

    static SlabByteBuf of(Slab slab, int offset, int length) {
        SlabByteBuf range = new SlabByteBuf(slab, slab.bytes().slice(offset, length));
        slab.retain();
        return range;
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        slab.release();
    }
}
