package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class JvmWarmupTest {

    private final List<MemberId> made = new ArrayList<>();

    @Test
    void three_machines_play_two_epochs_and_a_death_and_leave_nothing_behind() {
        new JvmWarmup(new ObservedSequencer("watched", (self, context) -> made.add(self))).run();

        assertEquals(6, made.size());
        assertEquals(3, made.stream().distinct().count());
    }

    @Test
    void a_protocol_that_fails_in_it_does_no_harm() {
        assertDoesNotThrow(() -> JvmWarmup.tryRun(new ObservedSequencer("broken", (self, context) -> {
            throw new IllegalStateException("planted");
        })));
    }

    @Test
    void a_protocol_whose_bundle_is_updated_in_it_does_no_harm() {
        assertDoesNotThrow(() -> JvmWarmup.tryRun(new ObservedSequencer("broken", (self, context) -> {
            throw new NoClassDefFoundError("planted");
        })));
    }
}
