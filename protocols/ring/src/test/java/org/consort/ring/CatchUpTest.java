package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.Collections;
import org.consort.View;
import org.junit.jupiter.api.Test;

class CatchUpTest {

    private static final long MILLI = 1_000_000;

    private final View view = QuorumTest.view(View.Policy.MAJORITY, 3);
    private final SentFrames sent = new SentFrames();
    private final MemberStatus status = new MemberStatus();
    private final RingTopology ring = new RingTopology(
            view, RingId.firstOf(view), view.members().get(2).id(), RingSettings.ALL, BitSet.valueOf(new long[] {0b100
            }));
    private final ViewLog log = sent.log(ring);
    private final ResponseMonitor monitor = new ResponseMonitor(log, status, sent);
    private final CatchUp catchUp =
            new CatchUp(log, new ViewChangeAcceptor(log, new ViewChangeSender(ring, sent), status), monitor, sent);

    @Test
    void catch_up_donor_is_not_replaced_while_its_probes_queue_behind_a_slow_response() {
        catchUp.tick(0);
        catchUp.onResponse(0, true, 200 * MILLI);

        hearOnlyTheOtherMember(200, 420);
        assertEquals(2, requests());

        hearOnlyTheOtherMember(420, 620);
        assertEquals(3, requests());
    }

    @Test
    void silent_catch_up_donor_on_a_fast_link_is_replaced_after_one_timeout() {
        catchUp.tick(0);
        catchUp.onResponse(0, true, MILLI);

        hearOnlyTheOtherMember(20, 140);
        assertEquals(2, requests(), "the first large frame on a slow link takes as long");

        hearOnlyTheOtherMember(140, 180);
        assertEquals(3, requests());
    }

    @Test
    void catch_up_request_is_repeated_as_soon_as_the_link_to_the_donor_breaks() {
        catchUp.tick(0);

        catchUp.linkDown(ring.id(1));
        catchUp.tick(20 * MILLI);
        assertEquals(1, requests());

        catchUp.linkDown(ring.id(0));
        catchUp.tick(40 * MILLI);
        assertEquals(2, requests());
    }

    private void hearOnlyTheOtherMember(long fromMillis, long toMillis) {
        for (long millis = fromMillis; millis < toMillis; millis += 20) {
            monitor.onFrame(1, MessageKind.PROBE);
            monitor.tick(ResponseMonitor.Need.ALWAYS, false, millis * MILLI);
            catchUp.tick(millis * MILLI);
        }
    }

    private int requests() {
        return Collections.frequency(sent.kinds, MessageKind.CATCH_UP);
    }
}
