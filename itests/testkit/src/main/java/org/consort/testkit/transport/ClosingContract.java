package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.consort.MemberId;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;

/**
 * Tests closing. An orderly close is announced to the peers, so that they do not mistake it for a crash. The handler is
 * not called after the close.
 */
public interface ClosingContract extends UsesTestBed {

    private static ChannelRequest request(String group) {
        return new ChannelRequest(group, new MemberId("a", 1), 1000, TestBed.PROBE_NANOS);
    }

    @Test
    default void closing_a_channel_breaks_its_links_without_crash_evidence() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        b.link(a);
        b.close();
        a.until("down b#1");
        a.until("inDown b#1");
        assertEquals(Offer.CLOSED, b.offerText(a, "?"));
        a.until("refused " + b.address() + " NO_SUCH_GROUP");
        assertEquals(0, a.count("crashed"));
    }

    @Test
    default void closing_a_transport_gives_no_crash_evidence_although_its_port_is_closed() {
        Transport there = bed().transport();
        TestMember a = bed().member("a");
        TestMember b = bed().member(there, "g", new MemberId("b", 1));
        a.link(b);
        b.link(a);
        there.close();
        a.until("down b#1");
        a.until("inDown b#1");
        a.until("refused " + b.address() + " NOBODY");
        assertEquals(0, a.count("crashed"));
    }

    @Test
    default void frames_accepted_before_close_are_still_delivered() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        for (int i = 0; i < 100; i++) {
            assertEquals(Offer.ACCEPTED, a.offerText(b, "frame " + i));
        }
        a.close();
        b.until("inDown a#1");
        assertEquals(100, b.frames().size());
    }

    @Test
    default void a_group_can_be_opened_again_after_its_channel_closed() {
        Transport there = bed().transport();
        TestMember a = bed().member("a");
        TestMember b = bed().member(there, "g", new MemberId("b", 1));
        a.link(b);
        b.close();
        a.until("down b#1");
        TestMember again = bed().member(there, "g", new MemberId("b", 1));
        a.until("up b#1", 2);
        again.until("inUp a#1");
        assertEquals(Offer.ACCEPTED, a.offerText(again, "welcome back"));
        again.untilFrames(1);
        assertEquals(0, a.count("crashed"));
    }

    @Test
    default void opening_a_second_channel_for_the_same_group_is_rejected() {
        Transport transport = bed().transport();
        TestMember a = bed().member(transport, "g", new MemberId("a", 1));
        assertThrows(IllegalStateException.class, () -> transport.open(request("g"), a));
    }

    @Test
    default void opening_a_channel_on_a_closed_transport_is_rejected() {
        Transport transport = bed().transport();
        TestMember a = bed().member("a");
        transport.close();
        transport.close();
        assertThrows(IllegalStateException.class, () -> transport.open(request("g"), a));
    }

    @Test
    default void both_ends_can_close_concurrently_without_crash_evidence() {
        Transport left = bed().transport();
        Transport right = bed().transport();
        TestMember a = bed().member(left, "g", new MemberId("a", 1));
        TestMember b = bed().member(right, "g", new MemberId("b", 1));
        a.link(b);
        b.link(a);
        Thread other = new Thread(left::close);
        other.start();
        right.close();
        bed().await().until("both are closed", () -> !other.isAlive());
        assertEquals(0, a.count("crashed") + b.count("crashed"));
    }
}
