package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.junit.jupiter.api.Test;

/**
 * Tests when a later incarnation of a member counts as evidence that an earlier incarnation has crashed. See
 * {@link ProcessContract} for tests with real processes.
 */
public interface EvidenceContract extends UsesTestBed {

    @Test
    default void response_from_a_later_incarnation_is_crash_evidence_for_the_earlier_incarnation() {
        TestMember a = bed().member("a");
        TestMember b = bed().member(bed().transport(), "g", new MemberId("b", 2));
        a.runOnChannel(open -> open.connect(new MemberId("b", 1), b.address()));
        a.until("crashed b#1 NEW_INCARNATION");
        TestMember c = bed().member("c");
        c.runOnChannel(open -> open.connect(new MemberId("b", 3), b.address()));
        c.until("refused " + b.address() + " OTHER_MEMBER");
        assertEquals(0, c.count("crashed"), "an earlier incarnation proves nothing");
        assertEquals(1, a.count("crashed"), "reported once");
    }

    @Test
    default void crash_evidence_from_a_later_incarnation_is_delayed_until_the_old_link_is_drained() {
        TestMember a = bed().member("a");
        TestMember earlier = bed().member("b");
        TestMember later = bed().member(bed().transport(), "g", new MemberId("b", 2));
        String dead = "crashed b#1 NEW_INCARNATION";
        AtomicBoolean isSending = new AtomicBoolean(true);
        a.take((from, slab, offset, length) -> {});
        earlier.connect(a);
        a.until("inUp b#1");
        keepSending(earlier, a.id(), isSending);

        a.runOnChannel(open -> open.connect(earlier.id(), later.address()));
        a.until("refused " + later.address() + " OTHER_MEMBER");
        assertFalse(a.events().contains(dead), "its frames are still arriving");
        isSending.set(false);
        a.until(dead);

        assertTrue(a.events().contains("inDown b#1"), "its link never breaks by itself");
        assertTrue(a.events().indexOf("inDown b#1") < a.events().indexOf(dead));
        assertEquals(1, a.count(dead));
    }

    private static void keepSending(TestMember from, MemberId to, AtomicBoolean isSending) {
        from.channel().thread().execute(() -> {
            from.channel().offer(to, new Frame().putLong(1));
            if (isSending.get()) {
                keepSending(from, to, isSending);
            }
        });
    }
}
