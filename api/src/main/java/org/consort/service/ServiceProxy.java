package org.consort.service;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.Message;
import org.consort.NotExecutedException;
import org.consort.spi.Blocking;
import org.consort.spi.service.Futures;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceInvoker;
import org.jspecify.annotations.Nullable;

/** Turns method calls into invocations of a service, and their outcomes into results and exceptions. Thread-safe. */
final class ServiceProxy implements InvocationHandler {

    private static final long FIRST_PAUSE_NANOS = 1_000_000;
    private static final long MAX_PAUSE_NANOS = 100_000_000;

    private final ServiceInvoker invoker;
    private final Class<?> type;
    private final ServiceInterface methods;
    private final String name;
    private final Duration timeout;
    private final String id;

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
        this.id = "";
    }

    private ServiceProxy(ServiceProxy of, String id) {
        this.invoker = of.invoker;
        this.type = of.type;
        this.methods = of.methods;
        this.name = of.name;
        this.timeout = of.timeout;
        this.id = id;
    }

    /** See {@link Services#withId}. */
    ServiceProxy withId(String callId) {
        Message.checkId(callId);
        return new ServiceProxy(this, callId);
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return ofObject(self, method, arguments);
        }
        @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
        Invocation invocation = new Invocation(name, id, methods.method(method), given);
        return invocation.method().isAsynchronous()
                ? Futures.as(invoker.invoke(invocation), invocation.method())
                : await(invocation);
    }

    /**
     * Makes a blocking call. Retries it with exponential backoff, until the timeout, while it fails as not executed for
     * a transient reason.
     */
    private @Nullable Object await(Invocation invocation) throws Throwable {
        long startNanos = System.nanoTime();
        Duration left = timeout;
        for (long pauseNanos = FIRST_PAUSE_NANOS; ; pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)) {
            try {
                return invoker.await(invocation, left);
            } catch (NotExecutedException e) {
                if (!e.reason().isRetryable() || invoker.hasLeft() || !pause(pauseNanos)) {
                    throw e;
                }
                left = timeout.minusNanos(System.nanoTime() - startNanos);
                // Do not retry if little time is left. An attempt that timed out would turn "not executed" into an
                // unknown outcome.
                if (left.compareTo(timeout.dividedBy(10)) < 0) {
                    throw e;
                }
            }
        }
    }

    /** Sleeps for the given time. Returns false if the thread is interrupted. */
    private static boolean pause(long nanos) {
        try {
            Blocking.await(new CompletableFuture<>(), nanos);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Object ofObject(Object self, Method method, @Nullable Object @Nullable [] arguments) {
        return switch (method.getName()) {
            case "equals" -> arguments != null && arguments[0] == self;
            case "hashCode" -> System.identityHashCode(self);
            default -> type.getSimpleName() + " of the replicated service '" + name + "'";
        };
    }
}
