package org.consort.links.nio;

import java.util.Optional;
import org.consort.links.OutboundLink;
import org.consort.spi.transport.LinkAuthenticator;

/** A link to another member, on the connection that this node has dialled. A subclass sends the frames. */
public abstract class SocketOutboundLink implements OutboundLink, Connection.Listener {

    /** The link's connection. */
    protected final Connection connection;

    /** Receives the link's events. */
    protected final Owner owner;

    private final Optional<LinkAuthenticator.Dialled> exchange;

    /** Creates a link that is not started. */
    protected SocketOutboundLink(DialledSocket dialled, Owner owner) {
        this.connection = dialled.connection();
        this.exchange = dialled.exchange();
        this.owner = owner;
    }

    @Override
    public final Optional<LinkAuthenticator.Dialled> exchange() {
        return exchange;
    }

    /** Reports the link as up. Override it if the link needs more than its connection. */
    @Override
    public void begin() {
        owner.established(this);
    }

    /** Closes the connection. Override it if the link holds more than that. */
    @Override
    public void drop() {
        connection.close();
    }
}
