package org.consort.ring;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The liveness message that a member sends while the ring is stuck or bypasses a member.
 *
 * @param asks true if the receiver must start sending probes too
 * @param wantsReply true if the receiver must send a probe to the sender, even if it does not monitor the sender
 * @param isPartial true if the contacts are incomplete, because the sender does not monitor all members, or has not
 *     monitored them for long enough
 * @param delivered the last block number that the sender has delivered in this ring
 * @param contacts for each rank, how recently the sender has received a frame from that member
 */
record Probe(boolean asks, boolean wantsReply, boolean isPartial, long delivered, Contact[] contacts) {

    private static final Contact[] CONTACTS = Contact.values();

    /** How recently one member has received a frame from another member. */
    enum Contact {
        HEARD,
        /** No frame has arrived for half of the response timeout. */
        LATE,
        /** No frame has arrived for the whole response timeout. */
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
