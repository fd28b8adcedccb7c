package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/** The source of a node's modules: fixed in a plain JVM, services that come and go in a container. Thread-safe. */
public interface ModuleRegistry {

    /**
     * The transport of this name; opens it if nothing has yet.
     *
     * @throws IllegalArgumentException if there is none; the message lists the available ones
     * @throws java.io.UncheckedIOException if it cannot open
     */
    Transport transport(String name);

    /**
     * Whether this node's configuration has a transport of this name. Only such a transport is opened when another node
     * asks for it.
     */
    boolean hasTransport(String name);

    /** The transports that are open now, by name. */
    Map<String, Transport> openTransports();

    /** The protocols installed now; of two with the same type, the first is used. */
    List<ProtocolFactory> protocols();

    /** The protocol of this type, if it is installed now. */
    default Optional<ProtocolFactory> protocol(String type) {
        return protocols().stream()
                .filter(protocol -> protocol.type().equals(type))
                .findFirst();
    }

    /** The types of protocols installed now, sorted. */
    default List<String> protocolTypes() {
        return protocols().stream()
                .map(ProtocolFactory::type)
                .distinct()
                .sorted()
                .toList();
    }

    /** The models installed now; of two with the same name, the first is used. */
    List<ModelFactory> abstractions();

    /** Whether a module that is missing now may be installed later. */
    default boolean isDynamic() {
        return false;
    }

    /** The node is closed: closes what belongs to it alone. */
    void close();
}
