package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.consort.MemberId;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;

/**
 * Checks that links are unidirectional, keep reconnecting until they are disconnected, and are reported at both ends.
 */
public interface LinkContract extends UsesTestBed {

    @Test
    default void link_is_reported_at_both_ends_and_is_unidirectional() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        assertEquals(List.of("opened", "up b#1"), a.events());
        assertEquals(List.of("opened", "inUp a#1"), b.events());
        assertEquals(Offer.UNREACHABLE, b.offerText(a, "there is no way back"));
    }

    @Test
    default void links_in_both_directions_are_independent() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        b.link(a);
        a.runOnChannel(open -> open.disconnect(b.id()));
        b.until("inDown a#1");
        assertEquals(Offer.ACCEPTED, b.offerText(a, "still here"));
        a.untilFrames(1);
        assertEquals(0, b.count("down"));
    }

    @Test
    default void connect_keeps_retrying_until_the_peer_opens_its_channel() {
        Transport there = bed().transport();
        TestMember a = bed().member("a");
        MemberId later = new MemberId("b", 1);
        a.runOnChannel(open -> open.connect(later, there.address()));
        a.until("refused " + there.address() + " NO_SUCH_GROUP");
        TestMember b = bed().member(there, "g", later);
        a.until("up b#1");
        b.until("inUp a#1");
        assertEquals(1, a.count("refused"), "reported once, not at each attempt");
    }

    @Test
    default void disconnect_closes_the_link_permanently_without_a_local_link_down_event() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        a.runOnChannel(open -> open.disconnect(b.id()));
        b.until("inDown a#1");
        assertEquals(Offer.UNREACHABLE, a.offerText(b, "?"));
        TestMember c = bed().member("c");
        a.link(c);
        assertEquals(List.of("opened", "up b#1", "up c#1"), a.events());
        assertEquals(0, b.count("crashed"));
    }

    @Test
    default void connecting_again_after_disconnect_makes_a_new_link() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        a.runOnChannel(open -> open.disconnect(b.id()));
        b.until("inDown a#1");
        a.connect(b);
        a.until("up b#1", 2);
        b.until("inUp a#1", 2);
        assertEquals(Offer.ACCEPTED, a.offerText(b, "again"));
        b.untilFrames(1);
    }

    @Test
    default void link_is_refused_if_a_different_member_answers_at_the_address() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.runOnChannel(open -> open.connect(new MemberId("x", 1), b.address()));
        a.until("refused " + b.address() + " OTHER_MEMBER");
        assertEquals(0, b.count("inUp"));
        assertEquals(0, a.count("crashed"), "another name proves nothing");
    }

    @Test
    default void connecting_to_a_member_at_a_new_address_replaces_its_old_address() {
        TestMember elsewhere = bed().member("elsewhere");
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.runOnChannel(open -> open.connect(b.id(), elsewhere.address()));
        a.until("refused " + elsewhere.address() + " OTHER_MEMBER");
        a.link(b);
        a.runOnChannel(open -> open.connect(b.id(), elsewhere.address()));
        a.until("down b#1");
        b.until("inDown a#1");
    }

    @Test
    default void two_groups_that_share_a_port_are_isolated_from_each_other() {
        Transport left = bed().transport();
        Transport right = bed().transport();
        TestMember a1 = bed().member(left, "one", new MemberId("a", 1));
        TestMember a2 = bed().member(left, "two", new MemberId("a", 1));
        TestMember b1 = bed().member(right, "one", new MemberId("b", 1));
        TestMember b2 = bed().member(right, "two", new MemberId("b", 1));
        a1.link(b1);
        a2.link(b2);
        assertEquals(Offer.ACCEPTED, a1.offerText(b1, "for one"));
        assertEquals(Offer.ACCEPTED, a2.offerText(b2, "for two"));
        b1.untilFrames(1);
        b2.untilFrames(1);
        assertEquals(List.of("for one"), b1.texts());
        assertEquals(List.of("for two"), b2.texts());
        b1.close();
        a1.until("down b#1");
        assertEquals(Offer.ACCEPTED, a2.offerText(b2, "goes on"));
        b2.untilFrames(2);
        assertNotEquals(left.address(), right.address());
    }

    @Test
    default void five_members_can_form_a_full_mesh() {
        List<TestMember> all =
                List.of(bed().member("a"), bed().member("b"), bed().member("c"), bed().member("d"), bed().member("e"));
        all.forEach(from -> all.stream().filter(to -> to != from).forEach(from::connect));
        for (TestMember from : all) {
            for (TestMember to : all) {
                if (from != to) {
                    from.until("up " + to.id());
                    to.until("inUp " + from.id());
                    assertEquals(Offer.ACCEPTED, from.offerText(to, "hello"));
                }
            }
        }
        all.forEach(member -> member.untilFrames(4));
    }
}
