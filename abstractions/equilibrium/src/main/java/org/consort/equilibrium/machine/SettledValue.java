package org.consort.equilibrium.machine;

import org.consort.Receipt;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The value that all members of a view held at one position of the log. */
record SettledValue(Receipt receipt, HeldValue held) {

    static SettledValue read(org.consort.equilibrium.AgreementKind<?> kind, ByteReader in) {
        return new SettledValue(
                new Receipt(in.getLong(0, Long.MAX_VALUE), in.getLong(0, Long.MAX_VALUE)), HeldValue.read(kind, in));
    }

    void write(ByteWriter out) {
        out.putLong(receipt.epoch()).putLong(receipt.index());
        held.write(out);
    }
}
