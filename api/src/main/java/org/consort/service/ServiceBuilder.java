package org.consort.service;

import java.util.Map;
import java.util.Optional;
import org.consort.Registration;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;

/**
 * Configures an object that is to replicate a service, and registers it with {@link #active}, {@link #hotStandby} or {@link #using}.
 *
 * @param <T> the interface
 */
public final class ServiceBuilder<T> {

    private final Services services;
    private final Class<T> type;
    private final String name;
    private final T object;
    private boolean stateless;
    private ServiceSpec.MismatchPolicy onMismatch = ServiceSpec.MismatchPolicy.COUNT;
    private Optional<ValueEncoding> encoding = Optional.empty();
    private Map<String, Object> properties = Map.of();

    ServiceBuilder(Services services, Class<T> type, String name, T object) {
        this.services = services;
        this.type = type;
        this.name = name;
        this.object = object;
    }

    /** The object keeps no state between calls. */
    public ServiceBuilder<T> stateless() {
        stateless = true;
        return this;
    }

    /**
     * A member whose results differ from the majority's leaves the group and rejoins with the state of the others. By default such differences are
     * only counted.
     */
    public ServiceBuilder<T> ejectOnMismatch() {
        onMismatch = ServiceSpec.MismatchPolicy.EJECT;
        return this;
    }

    /**
     * Uses another encoding for arguments and results than {@link Services#encoding}. It must be the same at all members that replicate the service, and
     * at its callers.
     */
    public ServiceBuilder<T> encodedBy(ValueEncoding with) {
        encoding = Optional.of(with);
        return this;
    }

    /**
     * Describes this node's object to all members, see {@link ServiceInfo.Replica#properties}. To change the properties of a registered object,
     * register it again with others. It serves on, and the first registration has no effect any more.
     *
     * @param with at most 32 KiB. The values are texts, numbers, booleans, characters, or arrays or collections of these; others are left out
     */
    public ServiceBuilder<T> properties(Map<String, Object> with) {
        properties = with;
        return this;
    }

    /**
     * Every object executes every call, in the order of the log. For deterministic objects.
     *
     * @throws IllegalArgumentException see {@link Services#register}
     */
    public Registration active() {
        return using(ServiceSpec.ACTIVE);
    }

    /**
     * One object executes the calls and the others follow its state. When it is gone, another one takes over. For all objects.
     *
     * @throws IllegalArgumentException see {@link Services#register}
     */
    public Registration hotStandby() {
        return using(ServiceSpec.HOT_STANDBY);
    }

    /** Replicates the object with the algorithm of this name. */
    public Registration using(String algorithm) {
        return services.register(
                new ServiceSpec<>(type, name, object, algorithm, stateless, onMismatch, encoding, properties));
    }

    /** Replicates the object with this algorithm, which remains installed at this node. */
    public Registration using(ReplicationAlgorithm algorithm) {
        services.install(algorithm);
        return using(algorithm.name());
    }
}
