package org.consort.service;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;

/**
 * Configures this node's replica of a service, and registers it with {@link #active}, {@link #hotStandby} or
 * {@link #using}.
 *
 * @param <T> the interface
 */
public final class ServiceBuilder<T> {

    private final Services services;
    private final Class<T> type;
    private final String name;
    private final T object;
    private final Optional<Supplier<? extends T>> supplier;
    private boolean stateless;
    private Optional<ValueEncoding> encoding = Optional.empty();
    private Map<String, Object> properties = Map.of();
    private Optional<String> release = Optional.empty();

    ServiceBuilder(Services services, Class<T> type, String name, T object, Optional<Supplier<? extends T>> supplier) {
        this.services = services;
        this.type = type;
        this.name = name;
        this.object = object;
        this.supplier = supplier;
    }

    /** Declares that the object keeps no state between calls. */
    public ServiceBuilder<T> stateless() {
        stateless = true;
        return this;
    }

    /**
     * Sets the encoding of arguments and results, instead of {@link Services#encoding}. All replicas and callers of the
     * service must use the same encoding.
     */
    @Provisional
    public ServiceBuilder<T> encodedBy(ValueEncoding with) {
        encoding = Optional.of(with);
        return this;
    }

    /**
     * Sets the properties of this replica, which all members see in {@link ServiceInfo.Replica#properties}. To change
     * them later, register the same object again. It keeps serving, and the new registration replaces the old one.
     *
     * @param with at most 32 KiB. Values must be strings, numbers, booleans, characters, or arrays or collections of
     *     these; other values are ignored
     */
    public ServiceBuilder<T> properties(Map<String, Object> with) {
        properties = with;
        return this;
    }

    /**
     * Names the release of a stateful object; a stateless one ignores the name. Objects with the same release name must
     * apply the same rules: each call must have the same effect and the same result in all of them. Only the replicas
     * of one release serve at a time, and no release replays the calls of another release.
     *
     * <p>The default name is a fingerprint of the object's code and, if it is {@link #active}, of its parameters:
     *
     * <ul>
     *   <li>The code is the application's classes in the object's JAR, folder or bundle, and the classes that the
     *       object's class refers to. It excludes the JDK, OSGi, SLF4J and Consort.
     *   <li>The parameters are the primitive values, enum constants, big numbers and durations that are reachable from
     *       the object through final fields of the application's classes. Transient fields are ignored.
     * </ul>
     *
     * <p>Name the release if the rules depend on anything else that is not part of the saved state. Without a name, an
     * active replica does not serve if any other instance field, except a transient field, had another initial value
     * than in the replica that serves, or whose calls it would replay.
     *
     * @param releaseName 1 to 128 printable ASCII characters
     */
    public ServiceBuilder<T> release(String releaseName) {
        release = Optional.of(releaseName);
        return this;
    }

    /**
     * Registers the object with active replication: every replica of the serving {@link #release} executes every call,
     * in log order. The object must be deterministic. A caller gets a result when a majority of the replicas has
     * computed it. A replica that computes a different result is ejected from the service, and rejoins it with the
     * state of the other replicas.
     *
     * @throws IllegalArgumentException see {@link Services#register}
     */
    public Registration active() {
        return using(ServiceSpec.ACTIVE);
    }

    /**
     * Registers the object with hot standby: one replica executes the calls, and the other replicas receive its state.
     * If the executing replica fails, another replica takes over. The object need not be deterministic.
     *
     * @throws IllegalArgumentException see {@link Services#register}
     */
    public Registration hotStandby() {
        return using(ServiceSpec.HOT_STANDBY);
    }

    /** Registers the object with the replication algorithm of this name. */
    public Registration using(String algorithm) {
        return services.register(new ServiceSpec<>(
                type, name, object, supplier, algorithm, stateless, encoding, properties, release, Optional.empty()));
    }

    /**
     * Installs a replication algorithm at this node, and registers the object with it. The algorithm stays installed
     * after the registration is closed.
     */
    @Provisional
    public Registration using(ReplicationAlgorithm algorithm) {
        services.install(algorithm);
        return using(algorithm.name());
    }
}
