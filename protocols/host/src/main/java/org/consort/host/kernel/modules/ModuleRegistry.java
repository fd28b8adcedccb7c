package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * The source of a node's modules (transports, protocols and models). They are fixed in a plain JVM. In a container,
 * they are services that can be added and removed at any time. Thread-safe.
 */
public interface ModuleRegistry {

    /**
     * Returns the transport with the given name, and opens it if it is not open yet.
     *
     * @throws IllegalArgumentException if there is no such transport; the message lists the available transports
     * @throws java.io.UncheckedIOException if the transport can't be opened
     */
    Transport transport(String name);

    /**
     * Returns true if this node is configured with a transport of the given name. Only such a transport is opened at
     * another node's request.
     */
    boolean hasTransport(String name);

    /** Returns the transports that are open now, by name. */
    Map<String, Transport> openTransports();

    /** Returns all open transports with the given name, the preferred one first. */
    default List<Transport> transports(String name) {
        return Optional.ofNullable(openTransports().get(name)).stream().toList();
    }

    /** Passes a module to {@code use}. If that throws an exception, a registry may try other versions of the module. */
    default <T> void useFirstThatWorks(T preferred, Consumer<T> use) {
        use.accept(preferred);
    }

    /** Returns the protocols that are installed now. Of two protocols with the same type, the first is used. */
    List<ProtocolFactory> protocols();

    /** Returns the protocol of the given type, if it is installed now. */
    default Optional<ProtocolFactory> protocol(String type) {
        return protocols().stream()
                .filter(protocol -> protocol.type().equals(type))
                .findFirst();
    }

    /**
     * Returns the protocol type that a user's text stands for: the text in lower case, unless it is installed as is.
     */
    default String protocolType(String written) {
        return protocol(written).isPresent() ? written : written.toLowerCase(Locale.ROOT);
    }

    /** Returns the sorted types of the protocols that are installed now. */
    default List<String> protocolTypes() {
        return protocols().stream()
                .map(ProtocolFactory::type)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the models that are installed now. Of two models with the same name, the first is used. */
    List<ModelFactory> abstractions();

    /** Returns true if a module that is missing now may be installed later. */
    default boolean isDynamic() {
        return false;
    }

    /** Closes the resources that belong to this node alone. Called when the node is closed. */
    void close();
}
