package org.consort.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.Version;
import org.slf4j.Logger;

/**
 * The modules that the container currently has as services. Of several modules with the same name, it prefers the
 * module whose bundle has the highest version, and then the oldest service. Thread-safe.
 */
final class ServiceModuleRegistry implements ModuleRegistry {

    private static final Logger LOG = PlainTextLogger.of(ServiceModuleRegistry.class);
    private static final Pattern FEATURE_LOCATION = Pattern.compile("feature:([^/]*)/.*");

    interface Watcher {
        /** Called when something has changed that groups may be waiting for. */
        void retry();

        /** Called when the installed modules have changed. */
        void modulesChanged();

        /** Releases a module that is no longer installed. Its bundle may stop as soon as this call returns. */
        void release(Object module);
    }

    /**
     * An installed module.
     *
     * @param module the service itself, or a wrapper around it
     */
    private record Installed(Object service, Object module, String name, Version version) {}

    /** The installed modules, in order of preference. */
    private final List<Installed> installed = new ArrayList<>();

    private final CopyOnWriteArrayList<Watcher> watchers = new CopyOnWriteArrayList<>();

    void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    void unwatch(Watcher watcher) {
        watchers.remove(watcher);
    }

    void add(String name, Transport transport) {
        Transport other = openTransports().get(name);
        if (other != null) {
            LOG.error(
                    "CONSORT-H704 transport={} two transports have this name, at {} and {}, and only one is used:"
                            + " give one of them another 'name'",
                    name,
                    other.address(),
                    transport.address());
        }
        add(transport, transport, name);
    }

    void add(ProtocolFactory service) {
        ProtocolFactory protocol;
        try {
            protocol = new InstalledProtocol(service, origin(service));
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H119 the protocol of {} has failed, and is not used", origin(service), e);
            return;
        }
        add(service, protocol, protocol.type());
    }

    void add(ModelFactory model) {
        Matcher feature = FEATURE_LOCATION.matcher(
                bundleOf(model).map(Bundle::getLocation).orElse(""));
        if (feature.matches()) {
            LOG.error(
                    "CONSORT-H610 group={} model={} is not used, because a feature of this group contains it. A node needs its models before it joins: copy the bundle into deploy/",
                    feature.group(1),
                    model.name());
        } else {
            add(model, model, model.name());
        }
    }

    private void add(Object service, Object module, String name) {
        Version version = bundleOf(service).map(Bundle::getVersion).orElse(Version.emptyVersion);
        synchronized (this) {
            installed.add(new Installed(service, module, name, version));
            installed.sort(Comparator.comparing(Installed::version).reversed());
        }
        watchers.forEach(Watcher::modulesChanged);
    }

    /** Removes a module, and returns when no group uses it any more. */
    void remove(Object service) {
        List<Installed> removed;
        synchronized (this) {
            removed = installed.stream().filter(each -> each.service == service).toList();
            installed.removeIf(each -> each.service == service);
        }
        for (Watcher watcher : watchers) {
            removed.forEach(each -> watcher.release(each.module));
            watcher.modulesChanged();
        }
    }

    /** Notifies the watchers of a change, other than a change of the modules, that groups may be waiting for. */
    void notifyListeners() {
        watchers.forEach(Watcher::retry);
    }

    @Override
    public boolean isDynamic() {
        return true;
    }

    @Override
    public boolean hasTransport(String name) {
        return openTransports().containsKey(name);
    }

    @Override
    public Transport transport(String name) {
        Map<String, Transport> transports = openTransports();
        Transport transport = transports.get(name);
        if (transport == null) {
            throw new IllegalArgumentException("there is no transport '" + name + "'; the available transports are "
                    + transports.keySet() + ": configure one with that 'name' under org.consort.transport.TYPE");
        }
        return transport;
    }

    @Override
    public Map<String, Transport> openTransports() {
        return preferred(Transport.class);
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return List.copyOf(preferred(ProtocolFactory.class).values());
    }

    @Override
    public List<ModelFactory> abstractions() {
        return List.copyOf(preferred(ModelFactory.class).values());
    }

    private synchronized <T> Map<String, T> preferred(Class<T> kind) {
        Map<String, T> byName = new TreeMap<>();
        installed.stream()
                .filter(each -> kind.isInstance(each.module))
                .forEach(each -> byName.putIfAbsent(each.name, kind.cast(each.module)));
        return byName;
    }

    private static Optional<Bundle> bundleOf(Object module) {
        return Optional.ofNullable(FrameworkUtil.getBundle(module.getClass()));
    }

    private static String origin(Object module) {
        return bundleOf(module)
                .map(bundle -> "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion())
                .orElse("class " + module.getClass().getName());
    }

    @Override
    public void close() {
        // There is nothing to close, because the bundles that registered the services close them.
    }
}
