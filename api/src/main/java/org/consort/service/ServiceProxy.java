package org.consort.service;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.time.Duration;
import org.consort.spi.service.Futures;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceInvoker;
import org.jspecify.annotations.Nullable;

/** Turns method calls into invocations of a service, and their outcomes into results and exceptions. Thread-safe. */
final class ServiceProxy implements InvocationHandler {

    private final ServiceInvoker invoker;
    private final Class<?> type;
    private final ServiceInterface methods;
    private final String name;
    private final Duration timeout;

    ServiceProxy(ServiceInvoker invoker, Class<?> type, String name, Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException(
                    "invalid timeout " + timeout + " for service '" + name + "': use at least 1 ms");
        }
        this.invoker = invoker;
        this.type = type;
        this.methods = new ServiceInterface(type);
        this.name = name;
        this.timeout = timeout;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return ofObject(self, method, arguments);
        }
        @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
        Invocation invocation = new Invocation(name, methods.method(method), given);
        return invocation.method().isAsynchronous()
                ? Futures.as(invoker.invoke(invocation), invocation.method())
                : invoker.await(invocation, timeout);
    }

    private Object ofObject(Object self, Method method, @Nullable Object @Nullable [] arguments) {
        return switch (method.getName()) {
            case "equals" -> arguments != null && arguments[0] == self;
            case "hashCode" -> System.identityHashCode(self);
            default -> type.getSimpleName() + " of the replicated service '" + name + "'";
        };
    }
}
