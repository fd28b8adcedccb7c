package org.consort.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/** One node's modules, which may come and go. */
final class TestModules implements ModuleRegistry {

    final List<ProtocolFactory> protocols;
    final List<ModelFactory> models;
    final Map<String, Transport> transports;

    TestModules(Map<String, Transport> transports, List<ProtocolFactory> protocols, List<ModelFactory> models) {
        this.transports = transports;
        this.protocols = new ArrayList<>(protocols);
        this.models = new ArrayList<>(models);
    }

    @Override
    public Transport transport(String name) {
        return Objects.requireNonNull(transports.get(name));
    }

    @Override
    public boolean hasTransport(String name) {
        return transports.containsKey(name);
    }

    @Override
    public Map<String, Transport> openTransports() {
        return transports;
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return List.copyOf(protocols);
    }

    @Override
    public List<ModelFactory> abstractions() {
        return models;
    }

    @Override
    public void close() {
        transports.values().forEach(Transport::close);
    }
}
