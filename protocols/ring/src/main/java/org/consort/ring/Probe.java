package org.consort.ring;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The status that a member sends while the ring is stuck or bypasses a member.
 *
 * @param asks whether the receiver has to send probes too
 * @param wantsReply whether the receiver has to send one to the sender, even if it does not watch it
 * @param isPartial whether the sender does not know yet, or does not check, which of all members it hears
 * @param delivered the last number that the sender has delivered in this ring
 * @param contacts by rank: how well the sender hears each member
 */
record Probe(boolean asks, boolean wantsReply, boolean isPartial, long delivered, Contact[] contacts) {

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
        frame.putByte((asks ? 1 : 0) | (wantsReply ? 2 : 0) | (isPartial ? 4 : 0))
                .putLong(delivered);
        for (Contact contact : contacts) {
            frame.putByte(contact.ordinal());
        }
    }

    static Probe read(ByteReader in, int members) {
        int flags = in.getByte();
        in.check(flags < 8, "unknown flags");
        Probe probe =
                new Probe((flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0, in.getCounter(), new Contact[members]);
        for (int rank = 0; rank < members; rank++) {
            int contact = in.getByte();
            in.check(contact < CONTACTS.length, "an unknown kind of contact");
            probe.contacts[rank] = CONTACTS[contact];
        }
        in.atEnd();
        return probe;
    }
}
