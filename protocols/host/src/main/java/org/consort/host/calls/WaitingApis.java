package org.consort.host.calls;

import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link RefusalPolicy} to the methods of the models' APIs that return a future. The caller waits outside the
 * model, so it holds none of the model's locks, and each attempt reaches the incarnation and the version of the model
 * that serve at that time. Thread-safe.
 */
public final class WaitingApis {

    private final RefusalPolicy policy;
    private final Predicate<Object> isUsed;

    /** The proxy of each API object. Both references are weak, so that a replaced API's bundle can be unloaded. */
    private final Map<Object, WeakReference<Object>> proxies = new WeakHashMap<>();

    /**
     * @param isUsed returns true if the group uses the model with the given API object. Any other model refuses calls
     *     until an operator adds it, which is not worth waiting for
     */
    public WaitingApis(RefusalPolicy policy, Predicate<Object> isUsed) {
        this.policy = policy;
        this.isUsed = isUsed;
    }

    /** Returns the proxy for a model's API object, or that object if the type of the API is not an interface. */
    public synchronized Object of(Object api) {
        Class<?> type = api.getClass();
        if (!Proxy.isProxyClass(type)) {
            return api;
        }
        WeakReference<Object> known = proxies.get(api);
        Object proxy = known == null ? null : known.get();
        if (proxy == null) {
            proxy = Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), new Handler(api));
            proxies.put(api, new WeakReference<>(proxy));
        }
        return proxy;
    }

    private final class Handler implements InvocationHandler {
        private final Object api;
        private final InvocationHandler model;

        Handler(Object api) {
            this.api = api;
            this.model = Proxy.getInvocationHandler(api);
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
            Object result = model.invoke(self, method, arguments);
            return result instanceof CompletableFuture<?> future
                            && future.isCompletedExceptionally()
                            && method.getReturnType().isAssignableFrom(CompletableFuture.class)
                            && isUsed.test(api)
                    ? handle(future, self, method, arguments)
                    : result;
        }

        @SuppressWarnings("unchecked") // The same method returns the same type of future.
        private <T> CompletableFuture<T> handle(
                CompletableFuture<T> failed, Object self, Method method, Object @Nullable [] arguments) {
            return policy.handle(failed, RefusalPolicy.NO_TIMEOUT, unlimited -> {
                try {
                    return (CompletableFuture<T>) model.invoke(self, method, arguments);
                } catch (RuntimeException | Error e) {
                    throw e;
                } catch (Throwable e) {
                    throw new UndeclaredThrowableException(e);
                }
            });
        }
    }
}
