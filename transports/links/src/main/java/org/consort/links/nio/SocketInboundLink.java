package org.consort.links.nio;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.InboundLink;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The base class for an incoming link, which runs on the connection that the other member has dialled. A subclass
 * receives the frames.
 */
public abstract class SocketInboundLink implements InboundLink, Connection.Listener {

    /** The link's connection. */
    protected final Connection connection;

    private final AcceptedSocket accepted;

    /** Creates a link that is not up. */
    protected SocketInboundLink(AcceptedSocket accepted) {
        this.accepted = accepted;
        this.connection = accepted.connection();
    }

    @Override
    public final MemberId from() {
        return accepted.request().from();
    }

    @Override
    public final Optional<LinkAuthenticator.Accepted> exchange() {
        return accepted.exchange();
    }

    /** Closes the connection. Override this method if the link holds other resources. */
    @Override
    public void drop() {
        connection.close();
    }
}
