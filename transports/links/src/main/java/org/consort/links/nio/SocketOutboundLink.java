package org.consort.links.nio;

import java.util.Optional;
import org.consort.links.OutboundLink;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The base class for an outgoing link, which runs on the connection that this node has dialled. A subclass sends the
 * frames.
 */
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

    /** Reports the link as up. Override this method if the link has to set up more than its connection. */
    @Override
    public void begin() {
        owner.established(this);
    }

    /** Closes the connection. Override this method if the link holds other resources. */
    @Override
    public void drop() {
        connection.close();
    }
}
