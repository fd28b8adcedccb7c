package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.service.Services;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.replication.ReplicationAlgorithm;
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
    private final Map<Thread, String> active = new ConcurrentHashMap<>();
    private final InitialFields.Cache initialFields = new InitialFields.Cache();

    /** Called by the service runtime or the service loader. Finds the algorithms on the class path. */
    public ServicesFactory() {
        ServiceLoader.load(ReplicationAlgorithm.class, ServicesFactory.class.getClassLoader())
                .forEach(this::addAlgorithm);
    }

    /** Adds a replication algorithm. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addAlgorithm(ReplicationAlgorithm algorithm) {
        algorithms.put(algorithm.name(), algorithm);
    }

    /** Removes a replication algorithm. Services that use it keep it until the member rejoins. */
    public void removeAlgorithm(ReplicationAlgorithm algorithm) {
        algorithms.remove(algorithm.name(), algorithm);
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
    public Model create(Settings settings, Group group) {
        settings.allow(List.of());
        return new ServicesModel(group, algorithms, active, initialFields);
    }
}
