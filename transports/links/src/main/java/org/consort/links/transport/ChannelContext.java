package org.consort.links.transport;

import org.consort.links.GroupChannel;

/** The transport's resources for a new channel. A subclass of {@link LinkChannel} passes this to its superclass. */
public final class ChannelContext {

    final LinkTransport<?, ?> transport;
    final GroupChannel.Resources resources;

    ChannelContext(LinkTransport<?, ?> transport, GroupChannel.Resources resources) {
        this.transport = transport;
        this.resources = resources;
    }
}
