package org.consort.host.base.wire;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;

/** Encodes and decodes the atomic blocks and views that follow a snapshot. */
public final class TailCodec {
    private TailCodec() {}

    public static ByteWriter write(ByteWriter out, UndeliveredTail.Entry entry) {
        if (entry instanceof UndeliveredTail.Ordered ordered) {
            Block block = ordered.block();
            out.putFlag(false).putInt(block.origin()).putInt(block.entries()).putBytes(block.bytes());
        } else if (entry instanceof UndeliveredTail.Entered entered) {
            ViewCodec.write(out.putFlag(true), entered.view());
        }
        return out;
    }

    public static UndeliveredTail.Entry read(ByteReader in) {
        if (in.getFlag()) {
            return new UndeliveredTail.Entered(ViewCodec.readView(in));
        }
        int origin = in.getOrdinal();
        int entries = in.getInt(1, Block.LIMIT_ENTRIES);
        byte[] bytes = in.getBytes(Block.LIMIT_BYTES);
        return new UndeliveredTail.Ordered(
                new Block(origin, Delivery.ATOMIC, entries, Slab.of(ByteBuffer.wrap(bytes)), 0, bytes.length));
    }
}
