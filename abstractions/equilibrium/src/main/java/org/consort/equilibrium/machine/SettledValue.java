package org.consort.equilibrium.machine;

import org.consort.Receipt;

/** The value that all members of a view held at one position of the log. */
record SettledValue(Receipt receipt, HeldValue held) {

    static SettledValue read(org.consort.equilibrium.AgreementKind<?> kind, RequestReader in) {
        return new SettledValue(new Receipt(in.natural(), in.natural()), HeldValue.read(kind, in));
    }

    void write(RequestWriter out) {
        out.i64(receipt.epoch()).i64(receipt.index());
        held.write(out);
    }
}
