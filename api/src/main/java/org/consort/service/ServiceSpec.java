package org.consort.service;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consort.Provisional;
import org.consort.spi.replication.ValueEncoding;

/**
 * The object and the configuration of this node's replica of a service.
 *
 * @param type the interface that callers see
 * @param name the service's name in the group
 * @param object called on worker threads, one call at a time; must be {@link Replicated}, unless it is stateless
 * @param supplier makes a fresh object for each state that is loaded; if empty, all states are loaded into the object
 * @param algorithm name of the data replication algorithm
 * @param stateless whether it keeps no state between calls
 * @param encoding the encoding of arguments and results; empty for the default
 * @param properties the replica's properties; see {@link ServiceBuilder#properties}
 * @param release the name of the object's release; empty for the default. See {@link ServiceBuilder#release}
 * @param executor for an {@linkplain #ENDPOINT_PREFIX endpoint}, runs its calls concurrently; otherwise empty
 */
@Provisional
public record ServiceSpec<T>(
        Class<T> type,
        String name,
        T object,
        Optional<Supplier<? extends T>> supplier,
        String algorithm,
        boolean stateless,
        Optional<ValueEncoding> encoding,
        Map<String, Object> properties,
        Optional<String> release,
        Optional<Executor> executor) {

    /**
     * The name prefix of temporary services. A stateless service whose name begins with this prefix is removed when it
     * has lost its last replica. Its calls bypass the log if it has an executor.
     */
    public static final String ENDPOINT_PREFIX = "endpoint.";

    /** The name of the algorithm in which every member that replicates the service executes each call. */
    public static final String ACTIVE = "active";

    /** The name of the algorithm in which one member executes the calls, and the other members receive its state. */
    public static final String HOT_STANDBY = "hot-standby";

    /**
     * Checks the configuration.
     *
     * @throws IllegalArgumentException if the configuration is invalid; the message explains what is wrong and what to
     *     do
     */
    public ServiceSpec {
        Objects.requireNonNull(algorithm);
        properties = Map.copyOf(properties);
        ServiceNames.check(name);
        release.ifPresent(ServiceNames::checkRelease);
        if (!type.isInterface()) {
            throw new IllegalArgumentException(
                    "service '" + name + "': " + type.getName() + " is not an interface; callers get proxies of one");
        }
        if (!type.isInstance(object)) {
            throw new IllegalArgumentException(
                    "service '" + name + "': " + object.getClass().getName() + " does not implement " + type.getName());
        }
        if (executor.isPresent() && !(stateless && name.startsWith(ENDPOINT_PREFIX))) {
            throw new IllegalArgumentException(
                    "service '" + name + "': only a stateless endpoint can have an executor");
        }
        if (!stateless && !(object instanceof Replicated)) {
            throw new IllegalArgumentException("service '" + name + "': "
                    + object.getClass().getName()
                    + " does not implement " + Replicated.class.getName()
                    + ", so no other member could take over its state: implement it, or declare the service stateless");
        }
    }
}
