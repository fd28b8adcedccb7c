package org.consort.links.transport;

import org.consort.links.GroupChannel;

/** What a new channel needs from its transport. A subclass of {@link LinkChannel} only passes it on. */
public final class ChannelContext {

    final LinkTransport<?, ?> transport;
    final GroupChannel.Resources resources;

    ChannelContext(LinkTransport<?, ?> transport, GroupChannel.Resources resources) {
        this.transport = transport;
        this.resources = resources;
    }
}
