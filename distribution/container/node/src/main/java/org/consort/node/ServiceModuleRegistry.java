package org.consort.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ModuleClasses;
import org.consort.internal.osgi.Provider;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;

/**
 * The modules that the container currently has as services, in the {@linkplain Provider#PREFERENCE order of their
 * bundles}. Thread-safe.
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
    record Installed(ServiceReference<?> service, Object module, String name, Provider provider) {

        /** Returns the module's kind and name, which all its versions share. */
        String what() {
            String kind =
                    module instanceof Transport ? "transport" : module instanceof ModelFactory ? "model" : "protocol";
            return kind + " '" + name + "'";
        }
    }

    /** The installed modules, in order of preference. */
    private final List<Installed> installed = new ArrayList<>();

    private record Unusable(Provider provider, String what, String why) {}

    /** The services that lack a class, or can't even say what they are. */
    private final Map<ServiceReference<?>, Unusable> unusable = new ConcurrentHashMap<>();

    private final CopyOnWriteArrayList<Watcher> watchers = new CopyOnWriteArrayList<>();

    void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    void unwatch(Watcher watcher) {
        watchers.remove(watcher);
    }

    void add(Transport transport, ServiceReference<?> service) {
        add(service, "the transport", provider -> {
            String name = String.valueOf(
                    Objects.requireNonNullElseGet(service.getProperty("consort.transport.name"), transport::type));
            installed().stream()
                    .filter(other -> other.name.equals(name)
                            && (other.provider.equals(provider)
                                    || !other.provider.name().equals(provider.name())))
                    .forEach(other -> {
                        if (other.module instanceof Transport first) {
                            LOG.error(
                                    "CONSORT-H704 transport={} two transports have this name, at {} and {}, and only one is used:"
                                            + " give one of them another 'name'",
                                    name,
                                    first.address(),
                                    transport.address());
                        }
                    });
            return new Installed(service, transport, name, provider);
        });
    }

    void add(ProtocolFactory factory, ServiceReference<?> service) {
        add(service, "the protocol", provider -> {
            ModuleClasses.check(factory.getClass());
            ProtocolFactory protocol = new InstalledProtocol(factory, provider.toString());
            return new Installed(service, protocol, protocol.type(), provider);
        });
    }

    void add(ModelFactory model, ServiceReference<?> service) {
        Matcher feature = FEATURE_LOCATION.matcher(Optional.ofNullable(service.getBundle())
                .map(Bundle::getLocation)
                .orElse(""));
        if (feature.matches()) {
            LOG.error(
                    "CONSORT-H610 group={} model={} is not used, because a feature of this group contains it. A node needs its models before it joins: copy the bundle into deploy/",
                    feature.group(1),
                    model.name());
            return;
        }
        add(service, "the model", provider -> {
            ModuleClasses.check(model.getClass());
            Objects.requireNonNull(model.type(), "type");
            Objects.requireNonNull(model.wire(), "wire");
            return new Installed(service, model, Objects.requireNonNull(model.name(), "name"), provider);
        });
    }

    private void add(ServiceReference<?> service, String what, Function<Provider, Installed> read) {
        Provider provider = Provider.of(service.getBundle());
        Installed module;
        try {
            module = read.apply(provider);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H119 {} of {} has failed, and is not used", what, provider, e);
            unusable.put(service, new Unusable(provider, what, "it has thrown " + e));
            return;
        }
        synchronized (this) {
            installed.add(module);
            installed.sort(Comparator.comparing(Installed::provider, Provider.PREFERENCE));
        }
        watchers.forEach(Watcher::modulesChanged);
    }

    /** Removes a module, and returns when no group uses it any more. */
    void remove(ServiceReference<?> service) {
        unusable.remove(service);
        List<Installed> removed;
        synchronized (this) {
            removed = installed.stream()
                    .filter(each -> each.service.equals(service))
                    .toList();
            installed.removeIf(each -> each.service.equals(service));
        }
        for (Watcher watcher : watchers) {
            removed.forEach(each -> watcher.release(each.module));
            watcher.modulesChanged();
        }
    }

    /** Returns all versions of all modules, in order of preference. */
    synchronized List<Installed> installed() {
        return List.copyOf(installed);
    }

    /** Returns the problems of the services that have failed before they were installed. */
    Map<ServiceReference<?>, Problem> unusable() {
        Map<ServiceReference<?>, Problem> problems = new HashMap<>();
        unusable.forEach((service, each) -> {
            Optional<Provider> instead = installed().stream()
                    .map(Installed::provider)
                    .filter(other -> other.name().equals(each.provider.name()) && !other.equals(each.provider))
                    .findFirst();
            problems.put(service, each.provider.rejected(each.what, each.why, instead));
        });
        return problems;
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
        Map<String, Transport> byName = new TreeMap<>();
        for (Installed each : installed()) {
            if (each.module instanceof Transport transport) {
                byName.putIfAbsent(each.name, transport);
            }
        }
        return byName;
    }

    @Override
    public List<Transport> transports(String name) {
        return modules(Transport.class, installed().stream().filter(each -> each.name.equals(name)));
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return modules(ProtocolFactory.class, installed().stream());
    }

    @Override
    public List<ModelFactory> abstractions() {
        return modules(ModelFactory.class, installed().stream());
    }

    private static <T> List<T> modules(Class<T> kind, Stream<Installed> from) {
        return from.map(Installed::module)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    @Override
    public void close() {
        // There is nothing to close, because the bundles that registered the services close them.
    }
}
