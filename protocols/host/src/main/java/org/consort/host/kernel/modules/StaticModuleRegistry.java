package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.NodeSettings;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/**
 * The modules of a node in a plain JVM. A transport is opened when the first group asks for it, so that unused
 * transports open no ports.
 */
public final class StaticModuleRegistry implements ModuleRegistry {

    /** The name of the setting that gives a transport's type, if the type differs from the transport's name. */
    private static final String TYPE = "type";

    private final NodeSettings node;
    private final Map<String, TransportFactory> factories = new TreeMap<>();
    private final Map<String, ProtocolFactory> protocols = new TreeMap<>();
    private final List<ModelFactory> abstractions;
    private final Map<String, Transport> open = new TreeMap<>();

    public StaticModuleRegistry(NodeSettings node, HostModules modules) {
        this.node = node;
        modules.transports().forEach(factory -> factories.put(factory.type(), factory));
        modules.protocols()
                .forEach(factory -> protocols.put(
                        factory.type(),
                        new InstalledProtocol(
                                factory, "class " + factory.getClass().getName())));
        this.abstractions = List.copyOf(modules.abstractions());
        node.transports().keySet().forEach(this::factory);
    }

    private Map<String, String> settings(String name) {
        return node.transports().getOrDefault(name, Map.of());
    }

    private TransportFactory factory(String name) {
        String type = settings(name).getOrDefault(TYPE, name);
        TransportFactory factory = factories.get(type);
        if (factory == null) {
            throw new IllegalArgumentException("node " + node.name() + ": there is no transport '" + type
                    + "'; the installed transports are " + factories.keySet()
                    + (type.equals(name) ? "; a transport with a custom name needs the setting 'type'" : ""));
        }
        return factory;
    }

    @Override
    public synchronized Transport transport(String name) {
        TransportFactory factory = factory(name);
        for (String other : node.transports().keySet()) {
            // Validate the other transports too, because a mistake would stay hidden until a group moves to them.
            if (open.isEmpty() && !other.equals(name)) {
                factory(other).validate(ownSettings(other));
            }
        }
        return open.computeIfAbsent(name, n -> factory.open(ownSettings(n)));
    }

    private Settings ownSettings(String name) {
        Map<String, String> own = new TreeMap<>(settings(name));
        own.remove(TYPE);
        return new Settings("transport " + name, own);
    }

    @Override
    public synchronized boolean hasTransport(String name) {
        return node.transports().containsKey(name) || open.containsKey(name);
    }

    @Override
    public synchronized Map<String, Transport> openTransports() {
        return Map.copyOf(open);
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return List.copyOf(protocols.values());
    }

    @Override
    public List<ModelFactory> abstractions() {
        return abstractions;
    }

    @Override
    public synchronized void close() {
        open.values().forEach(Transport::close);
        open.clear();
    }
}
