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
import org.consort.spi.model.AwaitedRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The object that users hold of a model whose API is an interface: forwards calls to the installed version of the
 * model. Whatever users have registered is registered with the next version again, so that neither they nor this object
 * keep a class of the old one. Thread-safe.
 */
public final class ModelProxy implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ModelProxy.class);

    /** A call that registered something, until the registration is closed. */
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

    /** The API type, and the public interfaces that come from the same bundle and therefore also outlive an update. */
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

    /** A proxy for this type, if it is an interface. */
    public static Optional<ModelProxy> of(String name, Class<?> type, Object api) {
        return type.isInterface() ? Optional.of(new ModelProxy(name, type, api)) : Optional.empty();
    }

    /** The proxy object that users hold. */
    public Object proxy() {
        return proxy;
    }

    /** Removes the old version. Until the next one serves, methods return these results, by name, or are rejected. */
    public void leave(Outcome.NotExecuted<?> rejection, Map<String, Object> results) {
        synchronized (registrations) {
            api = Optional.empty();
            target = new DetachedApi(rejection, results);
            registrations.forEach(each -> each.present = Optional.empty());
        }
    }

    /** Adds the next version, and repeats with it what users have registered. It does not answer calls yet. */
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

    /** The next version answers calls from now on. */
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
            // A default method calls others. What it keeps has to refer to the object that users hold, not to this
            // version.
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
