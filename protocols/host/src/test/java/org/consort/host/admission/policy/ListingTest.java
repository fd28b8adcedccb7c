package org.consort.host.admission.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class ListingTest {

    private static final long SECOND = 1_000_000_000L;

    private static String doubtOfFounder(Map<String, MemberId> answering) {
        Listing listing = new Listing(15 * SECOND);
        for (long now = 0; now <= 30 * SECOND; now += SECOND) {
            listing.confirmBy(Map.of("d:1", now), now);
            listing.found(
                    Stream.concat(Stream.of("survivor:1"), answering.keySet().stream())
                            .toList(),
                    now,
                    now);
            listing.answering(answering, now);
        }
        return listing.doubtOfFounder(2, 30 * SECOND);
    }

    @Test
    void a_founder_with_two_transports_counts_once() {
        MemberId d = new MemberId("d", 1);
        MemberId e = new MemberId("e", 1);

        assertTrue(doubtOfFounder(Map.of("d:1", d, "d:2", d, "e:1", e)).contains("survivor:1"));
        assertEquals("", doubtOfFounder(Map.of("d:1", d, "e:1", e, "f:1", new MemberId("f", 1))));
    }
}
