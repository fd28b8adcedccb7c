package org.consort.host.kernel.modules;

import java.util.Collection;
import java.util.List;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.TransportFactory;

/**
 * The fixed set of modules with which a node is created.
 *
 * @param transports one factory for each type; a transport is opened when the first group asks for its type
 * @param protocols one factory for each type
 * @param abstractions the models that every group of the node has
 */
public record HostModules(
        Collection<? extends TransportFactory> transports,
        Collection<? extends ProtocolFactory> protocols,
        Collection<? extends ModelFactory> abstractions) {

    /** Makes immutable copies of the lists. */
    public HostModules {
        transports = List.copyOf(transports);
        protocols = List.copyOf(protocols);
        abstractions = List.copyOf(abstractions);
    }
}
