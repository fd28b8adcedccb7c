package org.consort.ring;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The status that a member broadcasts while the ring is stuck or bypasses a member.
 *
 * @param asks whether the receiver has to send probes too
 * @param delivered the last number that the sender has delivered in this ring
 * @param contacts by rank: how well the sender hears each member
 */
record Probe(boolean asks, long delivered, Contact[] contacts) {

    private static final Contact[] CONTACTS = Contact.values();

    /** How well one member hears another. */
    enum Contact {
        HEARD,
        /** Not heard for half of the response timeout. */
        LATE,
        /** Not heard for the whole response timeout. */
        SILENT
    }

    void write(Frame frame) {
        frame.putByte(asks ? 1 : 0).putLong(delivered);
        for (Contact contact : contacts) {
            frame.putByte(contact.ordinal());
        }
    }

    static Probe read(ByteReader in, int members) {
        Probe probe = new Probe(in.getFlag(), in.getCounter(), new Contact[members]);
        for (int rank = 0; rank < members; rank++) {
            int contact = in.getByte();
            in.check(contact < CONTACTS.length, "an unknown kind of contact");
            probe.contacts[rank] = CONTACTS[contact];
        }
        in.atEnd();
        return probe;
    }
}
