package org.consort.spi.service;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Converts between {@link CompletableFuture} and the other types that asynchronous methods of a service may return. It
 * uses OSGi's {@code Promise} by reflection, because only some applications have that class, and each bundle may see
 * its own.
 */
public final class Futures {

    static final String PROMISE = "org.osgi.util.promise.Promise";

    private Futures() {}

    /** Returns a future for what an {@linkplain ServiceMethod#isAsynchronous asynchronous} method has returned. */
    public static Future<?> of(Object returned, ServiceMethod method) throws ReflectiveOperationException {
        if (returned instanceof CompletionStage<?> stage) {
            return stage.toCompletableFuture();
        } else if (returned instanceof Future<?> future) {
            return future;
        }
        Class<?> promise = method.method().getReturnType();
        CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
        promise.getMethod("onResolve", Runnable.class).invoke(returned, (Runnable) () -> {
            try {
                future.complete(promise.getMethod("getValue").invoke(returned));
            } catch (ReflectiveOperationException e) {
                // Unwrap the promise's failure. Both getValue and invoke wrap it in an InvocationTargetException.
                Throwable failure = e;
                while (failure instanceof InvocationTargetException && failure.getCause() != null) {
                    failure = failure.getCause();
                }
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    /** Returns what the proxy of an asynchronous method has to return for this future. */
    public static Object as(CompletableFuture<?> future, ServiceMethod method) throws ReflectiveOperationException {
        Class<?> type = method.method().getReturnType();
        if (!type.getName().equals(PROMISE)) {
            return future;
        }
        Class<?> deferredType = Class.forName("org.osgi.util.promise.Deferred", true, type.getClassLoader());
        Object deferred = deferredType.getConstructor().newInstance();
        Method resolve = deferredType.getMethod("resolve", Object.class);
        Method fail = deferredType.getMethod("fail", Throwable.class);
        future.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    resolve.invoke(deferred, value);
                } else {
                    fail.invoke(
                            deferred,
                            failure instanceof CompletionException && failure.getCause() != null
                                    ? failure.getCause()
                                    : failure);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("a promise can't be resolved", e);
            }
        });
        return deferredType.getMethod("getPromise").invoke(deferred);
    }
}
