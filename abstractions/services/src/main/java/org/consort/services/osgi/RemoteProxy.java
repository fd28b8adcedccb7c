package org.consort.services.osgi;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.ConsortException;
import org.consort.service.ServiceInvocationException;
import org.consort.service.Services;
import org.consort.spi.service.Futures;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceInvoker;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceException;

/**
 * Reports failures as the Remote Services specification requires: by a {@link ServiceException} of the type
 * {@link ServiceException#REMOTE}, whose cause is Consort's exception. So callers need no package of Consort.
 */
final class RemoteProxy implements InvocationHandler {

    private final ServiceInvoker invoker;
    private final ServiceInterface methods;
    private final String name;
    private final Optional<Duration> timeout;

    /** Handles the methods of {@link Object}, and those that block. */
    private final InvocationHandler blocking;

    private RemoteProxy(Services services, Class<?> type, String name, Optional<Duration> timeout) {
        this.blocking =
                Proxy.getInvocationHandler(services.proxy(type, name, timeout.orElse(Services.DEFAULT_TIMEOUT)));
        this.invoker = (ServiceInvoker) services;
        this.methods = new ServiceInterface(type);
        this.name = name;
        this.timeout = timeout;
    }

    /**
     * Creates a proxy of a service. If no timeout is given, blocking calls use the default timeout and asynchronous
     * calls have none.
     */
    static <T> T of(Services services, Class<T> type, String name, Optional<Duration> timeout) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new RemoteProxy(services, type, name, timeout)));
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        ServiceMethod called = method.getDeclaringClass() == Object.class ? null : methods.method(method);
        if (called != null && called.isAsynchronous()) {
            CompletableFuture<?> future =
                    invoker.invoke(new Invocation(name, called, arguments == null ? new Object[0] : arguments));
            timeout.ifPresent(limit -> future.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS));
            return Futures.as(
                    future.exceptionallyCompose(failure -> CompletableFuture.failedFuture(reported(failure))), called);
        }
        try {
            return blocking.invoke(self, method, arguments);
        } catch (ConsortException | ServiceInvocationException e) {
            throw reported(e);
        }
    }

    private Throwable reported(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        boolean isTimeout = cause instanceof TimeoutException && timeout.isPresent();
        return isTimeout || cause instanceof ConsortException || cause instanceof ServiceInvocationException
                ? remote(cause)
                : cause;
    }

    private static ServiceException remote(Throwable cause) {
        return new ServiceException(
                Objects.requireNonNullElse(cause.getMessage(), cause.toString()), ServiceException.REMOTE, cause);
    }
}
