package org.consort.services.osgi;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.ConsortException;
import org.consort.service.ServiceInvocationException;
import org.consort.service.Services;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceException;

/**
 * Reports failures as the Remote Services specification requires: by a {@link ServiceException} of the type {@link ServiceException#REMOTE}, whose cause
 * is Consort's exception. So callers need no package of Consort.
 *
 * @param calls the proxy that calls the service
 */
record RemoteProxy(InvocationHandler calls) implements InvocationHandler {

    /** Creates a proxy of a service. */
    static <T> T of(Services services, Class<T> type, String name) {
        InvocationHandler calls = Proxy.getInvocationHandler(services.proxy(type, name));
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new RemoteProxy(calls)));
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            Object result = calls.invoke(self, method, arguments);
            return result instanceof CompletableFuture<?> future ? reported(future) : result;
        } catch (ConsortException | ServiceInvocationException e) {
            throw reported(e);
        }
    }

    private static <T> CompletableFuture<T> reported(CompletableFuture<T> future) {
        return future.exceptionallyCompose(failure -> CompletableFuture.failedFuture(reported(failure)));
    }

    private static Throwable reported(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ConsortException || cause instanceof ServiceInvocationException
                ? new ServiceException(String.valueOf(cause.getMessage()), ServiceException.REMOTE, cause)
                : cause;
    }
}
