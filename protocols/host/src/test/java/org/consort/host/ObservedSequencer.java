package org.consort.host;

import java.util.function.BiConsumer;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * Runs a test's code before it creates a sequencer. The test kit depends on the host, so its
 * {@code InterceptedProtocol} is not available here.
 */
record ObservedSequencer(String type, BiConsumer<MemberId, ProtocolContext> beforeCreate) implements ProtocolFactory {

    @Override
    public void validate(Settings settings, View view) {}

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        beforeCreate.accept(self, context);
        return new Sequencer.Factory().create(settings, self, context);
    }
}
