package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * The bundles that are active in a process of a {@link SimMachine}. If several versions of a module are active, the
 * highest version is preferred.
 */
final class SimBundles implements ModuleRegistry {

    /** One version of a module, from the time it is started until it is stopped. */
    static final class Bundle {
        final SimMachine.Module module;
        final int version;
        Object service = "";
        boolean isUsed;
        boolean isStopped;
        boolean isUsedAfterStop;

        Bundle(SimMachine.Module module, int version) {
            this.module = module;
            this.version = version;
        }

        private void use() {
            isUsed = true;
            isUsedAfterStop |= isStopped;
        }
    }

    private record WatchedModel(ModelFactory real, Bundle bundle) implements ModelFactory {
        @Override
        public String name() {
            return real.name();
        }

        @Override
        public Class<?> type() {
            return real.type();
        }

        @Override
        public WireVersion wire() {
            return real.wire();
        }

        @Override
        public int requiredLevel(ByteBuffer payload) {
            bundle.use();
            return real.requiredLevel(payload);
        }

        @Override
        public Model create(Settings settings, Group group) {
            bundle.use();
            return real.create(settings, group);
        }
    }

    private final List<Bundle> active = new ArrayList<>();

    /**
     * Starts a bundle. If {@code isWatched} is true, its factory is wrapped to detect calls after the bundle has
     * stopped. Otherwise its service is the factory itself, which is faster.
     */
    Bundle start(SimMachine.Module module, int version, Object real, boolean isWatched) {
        Bundle bundle = new Bundle(module, version);
        if (isWatched && real instanceof ModelFactory model) {
            bundle.service = new WatchedModel(model, bundle);
        } else if (isWatched && real instanceof ProtocolFactory protocol) {
            bundle.service = new InterceptedProtocol(protocol.type(), protocol, (node, method) -> bundle.use());
        } else {
            bundle.service = real;
            bundle.isUsed = true;
        }
        active.add(bundle);
        active.sort(Comparator.comparingInt(each -> -each.version));
        return bundle;
    }

    /** Starts a bundle whose version is higher than the active versions of its module. */
    void startHighest(SimMachine.Module module, Object service) {
        int highest =
                versions(module).stream().mapToInt(each -> each.version).max().orElse(0);
        start(module, highest + 1, service, false);
    }

    static SimMachine.Module moduleOf(Object factory) {
        return factory instanceof ModelFactory model
                ? new SimMachine.Module(Fault.Part.MODEL, model.name())
                : new SimMachine.Module(Fault.Part.PROTOCOL, ((ProtocolFactory) factory).type());
    }

    void removeService(Object service) {
        active.removeIf(each -> each.service.equals(service));
    }

    void remove(Bundle bundle) {
        active.remove(bundle);
    }

    /** The active versions of a module, highest first. */
    List<Bundle> versions(SimMachine.Module module) {
        return active.stream().filter(each -> each.module.equals(module)).toList();
    }

    private <T> List<T> services(Class<T> type) {
        return active.stream()
                .map(each -> each.service)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    @Override
    public Transport transport(String name) {
        return Optional.ofNullable(openTransports().get(name))
                .orElseThrow(() -> new IllegalArgumentException("there is no transport '" + name + "'"));
    }

    @Override
    public boolean hasTransport(String type) {
        return openTransports().containsKey(type);
    }

    @Override
    public Map<String, Transport> openTransports() {
        Map<String, Transport> open = new TreeMap<>();
        for (Bundle bundle : active) {
            if (bundle.service instanceof Transport transport) {
                open.putIfAbsent(bundle.module.name(), transport);
            }
        }
        return open;
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return services(ProtocolFactory.class);
    }

    @Override
    public List<ModelFactory> abstractions() {
        return services(ModelFactory.class);
    }

    @Override
    public boolean isDynamic() {
        return true;
    }

    @Override
    public void close() {
        services(Transport.class).forEach(Transport::close);
        active.removeIf(each -> each.service instanceof Transport);
    }
}
