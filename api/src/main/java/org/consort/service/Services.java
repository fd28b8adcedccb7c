package org.consort.service;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceInvoker;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Makes plain objects highly available. Each replica of a service is an object at one member, and every call that is
 * not {@linkplain ReadOnly read-only} is an entry of the group's log. All members keep the service's state, as a
 * checkpoint and the entries that follow it.
 *
 * <pre>{@code
 * Services services = group.get(Services.class);
 * services.replicateWith(Counter.class, "counter", PlainCounter::new).active(); // at each replica
 * Counter counter = services.proxy(Counter.class, "counter");                   // at any member
 * counter.add(5);
 * }</pre>
 *
 * <p>Get an instance with {@code group.get(Services.class)}, or as an OSGi service with the property
 * {@code consort.group}. The object and its proxies remain valid for as long as the node takes part in the group.
 *
 * <p>A call returns a result, or throws one of these: an exception of the service itself; {@link NotExecutedException}
 * if it was not executed; {@link OutcomeUnknownException} if it may have been. Names of services have 1 to 64
 * characters of {@code [A-Za-z0-9._-]}; for other names, methods throw {@link IllegalArgumentException}.
 */
@ProviderType
public interface Services {

    /** The default timeout of a proxy's blocking calls. */
    Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Returns a builder that registers this node's replica of a service. Nothing is registered until the builder's last
     * call, which selects the algorithm.
     *
     * @param objects makes an object in its initial state. It is called once now, and on a worker thread whenever the
     *     replica loads a state, so {@link Replicated#load} always gets a fresh object
     */
    default <T> ServiceBuilder<T> replicateWith(Class<T> type, String name, Supplier<? extends T> objects) {
        return new ServiceBuilder<>(this, type, name, objects.get(), Optional.of(objects));
    }

    /**
     * Like {@link #replicateWith}, but loads every state into the same object. The replica fails if it finds that the
     * object's {@link Replicated#load} keeps a part of the earlier state.
     */
    default <T> ServiceBuilder<T> replicate(Class<T> type, String name, T object) {
        return new ServiceBuilder<>(this, type, name, object, Optional.empty());
    }

    /**
     * Registers an object as this node's replica of a service. It starts serving when it has the service's state, and
     * serves until the registration is closed. If no other member's object serves, calls from this node wait until this
     * object serves. {@link #replicate} is more convenient.
     *
     * <p>Closing the registration of a stateful {@code active} object blocks. It waits up to 30 seconds for the running
     * call, and then saves a last checkpoint, so that the next object does not have to execute any call again.
     *
     * @throws IllegalArgumentException if the interface has a type that can't be encoded, the algorithm is not
     *     installed at this node, or the {@linkplain ServiceBuilder#release release} has no name and the object's code
     *     or parameters can't be read
     * @throws IllegalStateException if another object with the same name is registered at this node, or this object is
     *     registered with settings that differ in more than its {@linkplain ServiceSpec#properties properties}
     */
    @Provisional
    Registration register(ServiceSpec<?> spec);

    /**
     * Installs a replication algorithm at this node, replacing any algorithm of the same name. All members of a group
     * must have the algorithms of its services.
     */
    @Provisional
    Registration install(ReplicationAlgorithm algorithm);

    /**
     * Installs an encoding at this node, for callers of services that use it. It replaces any encoding of the same
     * name.
     */
    @Provisional
    Registration install(ValueEncoding encoding);

    /**
     * Completes when this node's replica has loaded the service's state, and either serves or stands by while another
     * {@linkplain ServiceBuilder#release release} serves. Fails with an {@link IllegalStateException} if the group
     * refuses the replica, if the replica waits for {@link #promote} or {@link #acceptReplay}, or if the object has
     * failed and has not started again. Fails with a {@link NotExecutedException} if this node leaves the group or has
     * left it.
     */
    CompletableFuture<ServiceInfo> ready(String name);

    /**
     * Makes a replica save the service's state, and completes when that checkpoint is in the log. Calls before the
     * checkpoint are then never replayed, even after a crash of all replicas. Consort also takes checkpoints
     * automatically. Does nothing for a stateless service.
     *
     * @return fails with {@link NotExecutedException} if no replica serves, or none can save its state
     */
    CompletableFuture<Void> checkpoint(String name);

    /**
     * Overrides the check that stops this node's object from replaying the calls since the last checkpoint. <b>Effects
     * of acknowledged calls may be lost.</b> The safe alternative is to start the release that executed those calls.
     *
     * <p>There are two checks, and each must be overridden by a separate call of this method. First, the object must
     * have the {@linkplain ServiceBuilder#release release} that executed the calls. Second, it must have the same
     * initial fields, and the replay must give the results that the callers got.
     *
     * @return like {@link #ready}. Fails with {@link NotExecutedException} unless one of these checks has stopped this
     *     node's object
     */
    CompletableFuture<ServiceInfo> acceptReplay(String name);

    /**
     * Makes the {@linkplain ServiceBuilder#release release} of this node's standby replica take over, however few
     * replicas it has. An earlier release loses the part of the state that it can't load.
     *
     * @return like {@link #ready}, once the handover has begun. Fails with {@link NotExecutedException} if this node's
     *     replica does not stand by, or if the serving release can't provide a checkpoint
     */
    CompletableFuture<ServiceInfo> promote(String name);

    /**
     * Removes a service with its state, which the group otherwise keeps when all registrations are closed. Completes
     * exceptionally with {@link NotExecutedException} if there is no such service, or if a member still has a replica.
     * Only a newly registered object creates the service again.
     */
    CompletableFuture<Void> remove(String name);

    /** Returns a proxy for callers, with the timeout {@link #DEFAULT_TIMEOUT}. */
    default <T> T proxy(Class<T> type, String name) {
        return proxy(type, name, DEFAULT_TIMEOUT);
    }

    /**
     * Returns a proxy for callers. It implements the interface, and forwards calls to the service of this name,
     * whichever members replicate it.
     *
     * <p>Methods that return {@link CompletableFuture} or {@link java.util.concurrent.CompletionStage} only
     * {@linkplain org.consort.Group wait for room}, and complete on the group's callback thread. All other methods
     * block. Calls wait until this node has joined the group for the first time. A blocking call that was not executed
     * for a {@linkplain org.consort.Outcome.Reason#isRetryable transient reason} is also retried until its timeout. An
     * asynchronous call waits for a busy service for {@link #DEFAULT_TIMEOUT}, and keeps its place among the calls of
     * its thread.
     *
     * <p>A method of an {@code active} service must not call a service, because every replica would make that call;
     * such a call is refused. A call that leads back to the calling service is refused, or times out after
     * {@link #DEFAULT_TIMEOUT}.
     *
     * @param timeout timeout of a blocking call, after which it throws {@link OutcomeUnknownException}
     * @throws IllegalArgumentException if the type is not an interface or can't be encoded, or the timeout is less than
     *     1 ms
     * @throws UnsupportedOperationException if this object does not implement {@link ServiceInvoker}. The object that
     *     {@code group.get(Services.class)} returns always does; other implementations must implement it or override
     *     this method
     */
    default <T> T proxy(Class<T> type, String name, Duration timeout) {
        // The proxy is created in a default method, because only there is 'this' the object that users hold. A proxy
        // that the model created would keep calling the old version of the model after a bundle update.
        if (!(this instanceof ServiceInvoker invoker)) {
            throw new UnsupportedOperationException(getClass().getName() + " does not implement ServiceInvoker");
        }
        ServiceProxy handler = new ServiceProxy(invoker, type, ServiceNames.check(name), timeout);
        invoker.check(type, name);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /**
     * Returns a proxy whose call has an ID, so that it can be repeated safely after an {@link OutcomeUnknownException},
     * at any node: {@code Services.withId(inventory, "order-17").reserve(order)}. A repeated call is not executed
     * again, and gets the first result. Another call with the same ID is refused. A service remembers its last 32,768
     * IDs.
     *
     * @param proxy a result of {@link #proxy}
     * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @throws IllegalArgumentException if the proxy or the ID is invalid
     */
    @SuppressWarnings("unchecked") // The result has the proxy's class.
    static <T> T withId(T proxy, String id) {
        Class<?> actual = proxy.getClass();
        if (!Proxy.isProxyClass(actual) || !(Proxy.getInvocationHandler(proxy) instanceof ServiceProxy handler)) {
            throw new IllegalArgumentException(actual.getName() + " is not a result of Services.proxy");
        }
        return (T) Proxy.newProxyInstance(actual.getClassLoader(), actual.getInterfaces(), handler.withId(id));
    }

    /**
     * Passes a map of the group's services to the listener. The first call is made when this member can call the
     * services, and further calls whenever the services or their replicas change. Changes in quick succession are
     * reported once. The listener is called on the group's callback thread.
     */
    Registration watch(Consumer<Map<String, ServiceInfo>> listener);

    /** Returns the group's services as known to this member, by name. The map is empty before the node has joined. */
    Map<String, ServiceInfo> list();

    /** The default encoding of arguments and results. */
    @Provisional
    ValueEncoding encoding();

    /** The model's statistics, sorted by name. */
    Statistics statistics();
}
