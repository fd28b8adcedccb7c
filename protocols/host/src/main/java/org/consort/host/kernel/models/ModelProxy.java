package org.consort.host.kernel.models;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.model.AwaitedRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements the dynamic proxy that users hold for a model whose API is an interface. It forwards calls to the
 * installed version of the model, so the proxy stays valid across bundle updates. Registrations that users have made,
 * such as listeners, are repeated with the next version, so that neither the users nor this object keep a class of the
 * old version. Thread-safe.
 */
public final class ModelProxy implements InvocationHandler {

    private static final Logger LOG = PlainTextLogger.of(ModelProxy.class);

    /**
     * A recorded call that has returned a registration. It is repeated with each new version until the registration is
     * closed.
     */
    private final class ActiveRegistration implements Registration {
        final Method method;
        final Object @Nullable [] arguments;
        private Optional<Registration> present = Optional.empty();

        ActiveRegistration(Method method, Object @Nullable [] arguments) {
            this.method = method;
            this.arguments = arguments;
        }

        @Override
        public void close() {
            Optional<Registration> last;
            synchronized (registrations) {
                registrations.remove(this);
                last = present;
                present = last.filter(AwaitedRegistration.class::isInstance);
            }
            last.ifPresent(Registration::close);
        }
    }

    private final String name;
    private final Object proxy;
    private final Set<ActiveRegistration> registrations = new LinkedHashSet<>();
    private Optional<Object> api;

    /** The API object of the version that serves, or a {@link DetachedApi} between two versions. */
    private volatile Object target;

    private ModelProxy(String name, Class<?> type, Object api) {
        this.name = name;
        this.api = Optional.of(api);
        this.target = api;
        this.proxy = Proxy.newProxyInstance(type.getClassLoader(), interfaces(type, api), this);
    }

    /**
     * Returns the interfaces for the proxy: the API type, and the API object's other public interfaces that come from
     * the same bundle as that type, and therefore also outlive an update.
     */
    private static Class<?>[] interfaces(Class<?> type, Object api) {
        Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
        for (Class<?> other : api.getClass().getInterfaces()) {
            if (Modifier.isPublic(other.getModifiers())
                    && Objects.equals(other.getClassLoader(), type.getClassLoader())) {
                all.add(other);
            }
        }
        return all.toArray(new Class<?>[0]);
    }

    /** Creates a proxy for the given API type, or returns empty if the type is not an interface. */
    public static Optional<ModelProxy> of(String name, Class<?> type, Object api) {
        return type.isInterface() ? Optional.of(new ModelProxy(name, type, api)) : Optional.empty();
    }

    /** Returns the proxy object that users hold. */
    public Object proxy() {
        return proxy;
    }

    /**
     * Detaches the old version. Until the next version serves, each method returns the given result for its name, or
     * else fails with the rejection.
     */
    public void leave(Outcome.NotExecuted<?> rejection, Map<String, Object> results) {
        synchronized (registrations) {
            api = Optional.empty();
            target = new DetachedApi(rejection, results);
            registrations.forEach(each -> each.present = Optional.empty());
        }
    }

    /**
     * Attaches the next version, and repeats the users' registrations with it. It does not receive other calls until
     * {@code serve} is called.
     */
    public void enter(Object next) {
        synchronized (registrations) {
            api = Optional.of(next);
            for (ActiveRegistration each : List.copyOf(registrations)) {
                try {
                    each.present = Optional.of((Registration) call(next, each.method, each.arguments));
                } catch (Throwable e) {
                    LOG.error(
                            "CONSORT-H601 model={} its new version rejects a registration from the old version: {}",
                            name,
                            each.method,
                            e);
                }
            }
        }
    }

    /** Forwards all later calls to the newly installed version of the model. */
    public void serve() {
        synchronized (registrations) {
            target = api.orElse(target);
        }
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return ofObject(self, method, arguments);
        }
        if (Registration.class.isAssignableFrom(method.getReturnType())) {
            return register(method, arguments);
        }
        Object current = target;
        if (method.isDefault() && isInherited(current, method)) {
            // A default method is invoked on the proxy. It calls other methods, and any reference that it keeps must be
            // to the proxy, not to this version.
            return InvocationHandler.invokeDefault(self, method, arguments);
        }
        return current instanceof DetachedApi detached ? detached.call(method) : call(current, method, arguments);
    }

    private static boolean isInherited(Object target, Method method) throws NoSuchMethodException {
        return target instanceof DetachedApi
                || target.getClass()
                        .getMethod(method.getName(), method.getParameterTypes())
                        .isDefault();
    }

    private Registration register(Method method, Object @Nullable [] arguments) throws Throwable {
        synchronized (registrations) {
            ActiveRegistration made = new ActiveRegistration(method, arguments);
            if (api.isPresent()) {
                made.present = Optional.of((Registration) call(api.get(), method, arguments));
            }
            registrations.add(made);
            return made;
        }
    }

    private static Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private Object ofObject(Object self, Method method, Object @Nullable [] arguments) {
        return switch (method.getName()) {
            case "equals" -> arguments != null && arguments[0] == self;
            case "hashCode" -> System.identityHashCode(self);
            default -> "model " + name;
        };
    }
}
