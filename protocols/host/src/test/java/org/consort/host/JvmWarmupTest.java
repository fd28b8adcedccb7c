package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Test;

class JvmWarmupTest {

    private final List<MemberId> made = new ArrayList<>();

    /** The sequencer; records for which members its machines are created. */
    private final class Watched implements ProtocolFactory {
        @Override
        public String type() {
            return "watched";
        }

        @Override
        public void validate(Settings settings, View view) {}

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            made.add(self);
            return new Sequencer.Factory().create(settings, self, context);
        }
    }

    @Test
    void three_machines_play_two_epochs_and_a_death_and_leave_nothing_behind() {
        new JvmWarmup(new Watched()).run();

        assertEquals(6, made.size());
        assertEquals(3, made.stream().distinct().count());
    }

    @Test
    void a_protocol_that_fails_in_it_does_no_harm() {
        assertFalse(JvmWarmup.of(failing(() -> {
            throw new IllegalStateException("planted");
        })));
    }

    @Test
    void a_protocol_whose_bundle_is_updated_in_it_does_no_harm() {
        assertFalse(JvmWarmup.of(failing(() -> {
            throw new NoClassDefFoundError("planted");
        })));
    }

    private static ProtocolFactory failing(Supplier<Protocol> fails) {
        return new ProtocolFactory() {
            @Override
            public String type() {
                return "broken";
            }

            @Override
            public void validate(Settings settings, View view) {}

            @Override
            public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
                return fails.get();
            }
        };
    }
}
