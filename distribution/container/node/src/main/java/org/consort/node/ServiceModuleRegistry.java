package org.consort.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The modules that the container currently has as services. Thread-safe. */
final class ServiceModuleRegistry implements ModuleRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceModuleRegistry.class);

    /** Is notified when a module was added, and when one is about to be removed. */
    interface Watcher {
        /** Something changed that groups may be waiting for. */
        void retry();

        /** This module was added. */
        void moduleAdded(Object module);

        /** This module instance is removed as soon as the call returns. */
        void moduleRemoving(Object module);
    }

    private final Map<String, Transport> transports = new TreeMap<>();
    private final List<ProtocolFactory> protocols = new ArrayList<>();
    private final List<ModelFactory> abstractions = new ArrayList<>();
    private final CopyOnWriteArrayList<Watcher> watchers = new CopyOnWriteArrayList<>();

    void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    void unwatch(Watcher watcher) {
        watchers.remove(watcher);
    }

    /** Adds a transport; of two with the same name, the first is used. */
    void add(String name, Transport transport) {
        synchronized (this) {
            Transport first = transports.putIfAbsent(name, transport);
            if (first != null) {
                LOG.error(
                        "CONSORT-H704 transport={} two transports have this name, at {} and {}: the second is"
                                + " not used; give it another 'name'",
                        name,
                        first.address(),
                        transport.address());
            }
        }
        watchers.forEach(watcher -> watcher.moduleAdded(transport));
    }

    void add(ProtocolFactory service) {
        ProtocolFactory protocol;
        try {
            protocol = new InstalledProtocol(service, origin(service));
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H119 the protocol of {} has failed, and is not used", origin(service), e);
            return;
        }
        synchronized (this) {
            protocols.add(protocol);
        }
        watchers.forEach(watcher -> watcher.moduleAdded(protocol));
    }

    void add(ModelFactory abstraction) {
        synchronized (this) {
            abstractions.add(abstraction);
        }
        watchers.forEach(watcher -> watcher.moduleAdded(abstraction));
    }

    void remove(Object service) {
        Object module = protocols().stream()
                .filter(protocol -> InstalledProtocol.unwrap(protocol) == service)
                .findFirst()
                .map(Object.class::cast)
                .orElse(service);
        synchronized (this) {
            transports.values().remove(module);
            protocols.remove(module);
            abstractions.remove(module);
        }
        watchers.forEach(watcher -> watcher.moduleRemoving(module));
    }

    /** Something other than the modules changed that groups may be waiting for. */
    void notifyListeners() {
        watchers.forEach(Watcher::retry);
    }

    @Override
    public synchronized boolean hasTransport(String name) {
        return transports.containsKey(name);
    }

    @Override
    public synchronized Transport transport(String name) {
        Transport transport = transports.get(name);
        if (transport == null) {
            throw new IllegalArgumentException("there is no transport '" + name + "'; the available transports are "
                    + transports.keySet() + ": configure one with that 'name' under org.consort.transport.TYPE");
        }
        return transport;
    }

    @Override
    public synchronized Map<String, Transport> openTransports() {
        return Map.copyOf(transports);
    }

    @Override
    public synchronized List<ProtocolFactory> protocols() {
        return List.copyOf(protocols);
    }

    @Override
    public synchronized List<ModelFactory> abstractions() {
        return List.copyOf(abstractions);
    }

    private static String origin(Object module) {
        Bundle bundle = FrameworkUtil.getBundle(module.getClass());
        return bundle == null
                ? "class " + module.getClass().getName()
                : "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
    }

    @Override
    public void close() {
        // The bundles that registered the services close them.
    }
}
