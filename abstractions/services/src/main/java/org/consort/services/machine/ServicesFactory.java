package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.Group;
import org.consort.internal.osgi.Provider;
import org.consort.service.Services;
import org.consort.spi.ByteReader;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Creates the services model. The host finds the factory as an OSGi service or on the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + ServicesFactory.NAME)
public final class ServicesFactory implements ModelFactory {

    /** The model's name. */
    static final String NAME = "services";

    private final Map<String, ReplicationAlgorithm> algorithms = new ConcurrentHashMap<>();
    private final List<ReplicationAlgorithm> offered = new CopyOnWriteArrayList<>();
    private final Map<Thread, String> active = new ConcurrentHashMap<>();

    /** Called by the service runtime or the service loader. Finds the algorithms on the class path. */
    public ServicesFactory() {
        ServiceLoader.load(ReplicationAlgorithm.class, ServicesFactory.class.getClassLoader())
                .forEach(this::addAlgorithm);
    }

    /** Adds a replication algorithm. */
    public void addAlgorithm(ReplicationAlgorithm algorithm) {
        algorithms.put(algorithm.name(), algorithm);
    }

    /** Adds an algorithm that a bundle offers. Of several with one name, that of the highest version is used. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addOffered(ReplicationAlgorithm algorithm) {
        Provider provider = providerOf(algorithm);
        Provider own = providerOf(this);
        // Each version of this bundle keeps to its own algorithms, because the other one may be the one that has
        // failed.
        if (provider.equals(own) || !provider.name().equals(own.name())) {
            offered.add(algorithm);
            choose(algorithm.name());
        }
    }

    /** Removes a replication algorithm. Services that use it keep it until the member rejoins. */
    public void removeOffered(ReplicationAlgorithm algorithm) {
        if (offered.remove(algorithm)) {
            choose(algorithm.name());
        }
    }

    private void choose(String name) {
        algorithms.compute(
                name,
                (same, before) -> offered.stream()
                        .filter(each -> each.name().equals(name))
                        .min(Comparator.comparing(ServicesFactory::providerOf, Provider.PREFERENCE))
                        .orElse(null));
    }

    private static Provider providerOf(Object service) {
        return Provider.of(FrameworkUtil.getBundle(service.getClass()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Services.class;
    }

    @Override
    public WireVersion wire() {
        return new WireVersion(1, Levels.LATEST);
    }

    @Override
    public int requiredLevel(ByteBuffer payload) {
        return EntryCodec.requiredLevel(ByteReader.of(payload).getByte());
    }

    @Override
    public Model create(Settings settings, Group group) {
        settings.allow(List.of());
        return new ServicesModel(group, algorithms, active);
    }
}
