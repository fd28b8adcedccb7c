package org.consort.host.base.metrics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.consort.Group.Condition.Kind;
import org.junit.jupiter.api.Test;

class LastingConditionTest {

    private long nowNanos;
    private final Conditions.Source source = new Conditions(() -> nowNanos, all -> {}).source(Kind.SLOW_CALLBACKS);

    private boolean isRaisedAfter(long seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        source.setIfLasting("a callback waits");
        return source.isRaised();
    }

    @Test
    void pause_of_the_process_does_not_make_a_brief_situation_last() {
        assertFalse(isRaisedAfter(1));
        assertFalse(isRaisedAfter(10));
        assertFalse(isRaisedAfter(1));
        assertTrue(isRaisedAfter(1));
        assertTrue(isRaisedAfter(10));
    }
}
