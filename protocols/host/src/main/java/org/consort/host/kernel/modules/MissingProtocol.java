package org.consort.host.kernel.modules;

import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/** Stands in for a protocol that is not installed: a node without it can't join a group, and founds none. */
public enum MissingProtocol implements ProtocolFactory {
    /** The only instance. */
    INSTANCE;

    @Override
    public String type() {
        return "none";
    }

    @Override
    public void validate(Settings settings, View view) {
        throw new IllegalArgumentException(
                "the configured protocol is not installed on this node: install it, or set the group's 'protocol' to"
                        + " another one");
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        throw new IllegalStateException("no protocol is installed");
    }
}
