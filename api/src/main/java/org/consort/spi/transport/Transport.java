package org.consort.spi.transport;

import java.util.List;
import org.consort.Group;
import org.consort.Provisional;
import org.consort.Statistics;

/**
 * An open transport on this node, such as TCP or Aeron. All groups of the node share its port, and each handshake names
 * the group. As an OSGi service it has the properties {@code consort.transport} (its type) and {@code consort.address}.
 *
 * <p>Thread-safe.
 */
public interface Transport extends AutoCloseable {

    /** Returns the name of the transport's type, for example {@code tcp}. */
    String type();

    /** The address at which others can dial this node, in this transport's format. */
    String address();

    /**
     * Opens a channel for one group. From now on, links that name the group are accepted. The first call on the
     * channel's thread is {@link ChannelHandler#opened}.
     *
     * @throws IllegalStateException if the group has a channel already, or the transport is closed
     */
    Channel open(ChannelRequest request, ChannelHandler handler);

    /**
     * True if processes on other machines can reach the port and open links. A group uses such a transport only if a
     * security level protects it, or if its configuration states that it needs no protection.
     */
    boolean isExposed();

    /**
     * True if each peer has to prove its member name with a certificate, as in TLS. A group that is configured with
     * such a transport uses no transport without this check.
     */
    default boolean verifiesNames() {
        return false;
    }

    /**
     * True if the channels report {@link CrashEvidence#PORT_CLOSED} when a peer's process ends. A durable group then
     * needs no crash reporter.
     */
    @Provisional
    default boolean givesCrashEvidence() {
        return false;
    }

    /**
     * Returns what is wrong with the transport's certificate. The node's groups report these conditions. They ask every
     * second, on their own threads, so this method must not block.
     */
    @Provisional
    default List<Group.Condition> conditions() {
        return List.of();
    }

    /**
     * Statistics since the transport was opened, for operators and for monitoring. The names depend on the transport.
     */
    default Statistics statistics() {
        return Statistics.NONE;
    }

    /**
     * Sends a goodbye message to all peers, so that none of them mistakes the closed port for a crash. Then closes all
     * channels, ports and threads, and waits until they are closed.
     */
    @Override
    void close();
}
