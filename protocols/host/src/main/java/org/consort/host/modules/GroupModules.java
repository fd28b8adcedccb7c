package org.consort.host.modules;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.host.network.ReplaceableTransport;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/** The modules as one group sees them. */
public interface GroupModules {

    /** The protocol of this type, if it is installed now; a stand-in if it was. */
    Optional<ProtocolFactory> protocol(String type);

    /** The types of the protocols that are installed now, or are expected to come back; sorted. */
    List<String> protocolTypes();

    /**
     * The transport of this network path, at the path's security level. Opens the transport if it is not open yet, which
     * may take a while.
     *
     * @throws IllegalArgumentException if there is no such transport, naming those that there are; or if this node can't provide the level
     * @throws java.io.UncheckedIOException if it cannot open
     */
    ReplaceableTransport transport(String path);

    /** Whether this node's configuration has the transport of this path. Only such a transport is opened when another node asks for it. */
    boolean hasTransport(String path);

    /** The network paths that this node has used, and those at this level over all transports that are open now. */
    Map<String, Transport> openTransports(String level);

    /** The replaceable transports that this transport is behind now: one for each security level at which the group has used it. */
    List<ReplaceableTransport> transportsOf(Transport transport);

    /** The replaceable transports that wait for another version and can continue with this one. */
    List<ReplaceableTransport> transportsFor(Transport next);

    /** This version is being removed: from now on, a stand-in takes the place of its type. */
    void remember(ProtocolFactory version);

    /** No other version of this type is expected any more. */
    void giveUp(String type);

    /** Whether a stand-in has the place of this type. */
    boolean isAway(String type);

    /** Whether this type is missing and not expected to come back. */
    boolean isGivenUp(String type);

    /** The models that this group carries, sorted by name. They are handed over only once, when the group is created. */
    List<ModelFactory> takeAbstractions();
}
