package org.consort.testkit.sequencer;

import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/** Creates instances of the sequencer test protocol that have the given planted bug, if any. */
public record SequencerFactory(Bug bug) implements ProtocolFactory {

    @Override
    public String type() {
        return "sequencer";
    }

    @Override
    public void validate(Settings settings, View view) {
        settings.allow(List.of());
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        return new Sequencer(bug, self, context);
    }
}
