package org.consort.spi.service;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A call of a method of a service. */
public final class Invocation {

    private final String service;
    private final String id;
    private final ServiceMethod method;
    private final @Nullable Object[] arguments;

    /**
     * Creates a call.
     *
     * @param service name of the service
     * @param method a method of its interface
     * @param arguments as many as the method has parameters
     */
    public Invocation(String service, ServiceMethod method, @Nullable Object... arguments) {
        this(service, "", method, arguments);
    }

    /** Creates a call with an {@linkplain org.consort.service.Services#withId ID}, or without one if that is empty. */
    public Invocation(String service, String id, ServiceMethod method, @Nullable Object... arguments) {
        this.service = service;
        this.id = id;
        this.method = method;
        this.arguments = arguments.clone();
    }

    /** Name of the service. */
    public String service() {
        return service;
    }

    /** Returns the ID of the call, or an empty string. */
    public String id() {
        return id;
    }

    /** Returns the method of the service's interface that is called. */
    public ServiceMethod method() {
        return method;
    }

    /** Returns the arguments of the call, in order. An argument may be null. */
    public List<@Nullable Object> arguments() {
        return Arrays.asList(arguments.clone());
    }

    /** The names of the service and the method. */
    @Override
    public String toString() {
        return service + "." + method.method().getName();
    }
}
