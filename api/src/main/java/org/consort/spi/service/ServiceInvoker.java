package org.consort.spi.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The operations that the proxy of a service needs. Every {@link org.consort.service.Services} also implements this
 * interface. Thread-safe.
 */
@ProviderType
public interface ServiceInvoker {

    /**
     * Checks that the parameters and results of an interface can be encoded for the named service.
     *
     * @throws IllegalArgumentException if they can't
     */
    void check(Class<?> type, String name);

    /** Returns true if this node has left the group permanently, so that retrying a call is useless. */
    boolean hasLeft();

    /**
     * Calls a service without blocking.
     *
     * @return a future that completes on the callback thread, with the result or with one of the exceptions that
     *     {@link org.consort.service.Services} lists
     */
    CompletableFuture<@Nullable Object> invoke(Invocation invocation);

    /**
     * Calls a service with JSON values, without blocking.
     *
     * @return a future that completes on the callback thread, with the result as a JSON value. It fails with an
     *     {@link IllegalArgumentException} if the arguments do not fit the method, with a
     *     {@link org.consort.service.ServiceInvocationException} if the method throws, or with a
     *     {@link org.consort.ConsortException}. A repeated call waits up to 5 s for the result of the original call,
     *     and then fails with an unknown outcome
     */
    CompletableFuture<Object> invoke(JsonCall call);

    /**
     * Returns a description of a service's methods. The description is obtained through a call of the service.
     *
     * @return the JSON value {@code {"methods": {NAME: {"signature": …, "arguments": SCHEMA, "result": SCHEMA}},
     *     "schemas": {…}}}, with JSON Schemas that refer to {@code schemas} as {@code #/components/schemas/}
     */
    CompletableFuture<Object> describe(String service);

    /**
     * Calls a service and waits for the result. Do not call this on the group's thread.
     *
     * @throws Throwable the exception with which {@link #invoke} would complete. After the timeout, the exception
     *     reports that the call may have been executed
     */
    @Nullable
    Object await(Invocation invocation, Duration timeout) throws Throwable;
}
