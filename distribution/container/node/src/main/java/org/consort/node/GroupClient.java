package org.consort.node;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupListener;
import org.consort.GroupSpi;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.host.ConsortNode;
import org.consort.host.LeaveGrace;
import org.consort.host.base.runtime.Listeners;
import org.consort.internal.ClientScope;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Cancellable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A group as one part of an application, such as a bundle, uses it. It tracks the registrations and resources of that
 * part. After {@link #close}, the group appears to that part as if the node had left it. Thread-safe.
 */
public final class GroupClient {

    private static final Logger LOG = PlainTextLogger.of(GroupClient.class);

    private final Group hosted;
    private final ConsortNode.GroupRuntime runtime;
    private final Group facade;
    private final Group nonBlockingFacade;
    private final LeaveGrace grace;
    private final ClientHolds holds;
    private final Outcome.NotExecuted<?> refusal;
    private final Map<Object, Object> models = new ConcurrentHashMap<>();

    /**
     * Creates a client of a group that runs in this host.
     *
     * @param owner names the client in messages
     */
    public GroupClient(Group group, String owner) {
        this.hosted = group;
        this.runtime = ConsortNode.runtime(group);
        this.holds = new ClientHolds(group.nonBlocking(), runtime.environment());
        this.refusal = new Outcome.NotExecuted<>(
                Outcome.Reason.NOT_A_MEMBER,
                owner + " has stopped, or has released the services of group '" + group.name() + "'");
        Duration limit = runtime.leaveGrace();
        this.grace = new LeaveGrace(
                refusal.detail(),
                runtime.environment(),
                limit,
                () -> LOG.warn(
                        "CONSORT-H720 group={} {} still leads or holds locks after leave.grace.ms={}, and loses them now",
                        group.name(),
                        owner,
                        limit.toMillis()));
        this.facade = (Group) wrap(group, Group.class.getClassLoader(), Group.class, ClientScope.class);
        this.nonBlockingFacade =
                (Group) wrap(group.nonBlocking(), Group.class.getClassLoader(), Group.class, ClientScope.class);
    }

    /** Returns the facade that the client uses in place of the group. */
    public Group group() {
        return facade;
    }

    /**
     * Gives the client's leaders and lock holders {@code leave.grace.ms} to finish. Then refuses all calls, closes the
     * client's registrations, and releases the resources that it still holds.
     */
    public CompletableFuture<Void> close() {
        return grace.begin().thenRun(holds::end);
    }

    private Object wrap(Object target, ClassLoader loader, Class<?>... types) {
        return Proxy.newProxyInstance(loader, types, new Handler(target, target));
    }

    /**
     * Returns this client's proxy for a model's API. An API that is not itself a dynamic proxy cannot be wrapped, and
     * is returned unchanged.
     */
    private Object model(Group group, Class<?> apiType) {
        Object api = group.get(apiType);
        Class<?> type = api.getClass();
        if (!Proxy.isProxyClass(type)) {
            return api;
        }
        return models.computeIfAbsent(api, same -> {
            Handler handler = new Handler(api, group.nonBlocking().get(apiType));
            return Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), handler);
        });
    }

    private Group.Status status() {
        Group.Status now = hosted.status();
        return !holds.hasEnded()
                ? now
                : now.withState(
                        Group.State.LEFT,
                        List.of(new Group.Condition(Group.Condition.Kind.UNAVAILABLE, refusal.detail())));
    }

    /**
     * Registers a listener. When this client ends, the listener receives a final {@code LEFT} state, which wakes any
     * threads that are waiting for an event.
     */
    private Registration listen(GroupListener listener) {
        if (holds.hasEnded()) {
            throw refusal.exception();
        }
        Registration registration = hosted.listen(listener);
        return both(registration, holds.atEnd(() -> {
            registration.close();
            runtime.callbacks()
                    .execute(() -> Listeners.call(listener, same -> same.onState(Group.State.LEFT, refusal.detail())));
        }));
    }

    /** Delays both the closing of this client and the node's leave, until the registration is closed. */
    private Registration delayLeave(Consumer<Duration> onLeave) {
        AtomicBoolean isCalled = new AtomicBoolean();
        Consumer<Duration> once = limit -> {
            if (!isCalled.getAndSet(true)) {
                onLeave.accept(limit);
            }
        };
        Registration own = grace.delay(once);
        try {
            return both(track(hosted.delayLeave(once)), own);
        } catch (NotExecutedException e) {
            own.close();
            throw e;
        }
    }

    private Registration track(Registration registration) {
        return both(registration, holds.atEnd(registration::close));
    }

    private static Registration both(Registration first, Registration second) {
        return () -> {
            first.close();
            second.close();
        };
    }

    /** Forwards the calls of the group, a messenger, or a model. */
    private final class Handler implements InvocationHandler {
        private final Object target;

        /** The object through which resources are released when the client ends, which must not wait for room. */
        private final Object releaser;

        Handler(Object target, Object releaser) {
            this.target = target;
            this.releaser = releaser;
        }

        @Override
        @SuppressWarnings("unchecked") // Needed for the casts of the arguments of delayLeave and sendAtEnd.
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
            Object[] arguments = given == null ? new Object[0] : given;
            if (method.getDeclaringClass() == Object.class) {
                return method.getName().equals("equals") ? self == arguments[0] : method.invoke(target);
            }
            if (!(target instanceof Group group)) {
                return request(self, method, arguments);
            }
            return switch (method.getName()) {
                case "state" -> holds.hasEnded() ? Group.State.LEFT : hosted.state();
                case "stateDetail" -> holds.hasEnded() ? refusal.detail() : hosted.stateDetail();
                case "status" -> status();
                case "listen" -> listen((GroupListener) arguments[0]);
                case "delayLeave" -> delayLeave((Consumer<Duration>) arguments[0]);
                case "sendAtEnd" -> holds.sendAtEnd((Function<Group, CompletableFuture<?>>) arguments[0]);
                case "nonBlocking" -> nonBlockingFacade;
                case "get" -> model(group, (Class<?>) arguments[0]);
                case "admin" -> wrap(hosted, Group.class.getClassLoader(), GroupAdmin.class);
                case "spi" -> wrap(group.spi(), Group.class.getClassLoader(), GroupSpi.class);
                case "subject" ->
                    wrap(group.subject((String) arguments[0]), Group.class.getClassLoader(), Messenger.class);
                default ->
                    method.getReturnType() == CompletableFuture.class
                            ? request(self, method, arguments)
                            : forward(self, method, arguments);
            };
        }

        private @Nullable Object request(Object self, Method method, Object[] arguments) throws Throwable {
            if (holds.hasEnded()) {
                if (method.getReturnType() == CompletableFuture.class) {
                    return ValueFuture.failed(refusal);
                }
                throw refusal.exception();
            }
            Object result = forward(self, method, arguments);
            if (method.getReturnType() == Registration.class && result instanceof Registration registration) {
                return track(registration);
            }
            if (!(result instanceof CompletableFuture<?> future)) {
                holds.received(releaser, arguments, result);
            } else if (!(target instanceof Messenger)) {
                future.thenAccept(value -> holds.received(releaser, arguments, value));
                if (method.isAnnotationPresent(Cancellable.class)) {
                    withdrawAtEnd(future);
                } else if (ClientHolds.mayClaim(arguments)) {
                    // Return a copy of the future. Cancelling does not undo a claim, so it must not prevent the claim
                    // from being tracked.
                    return ValueFuture.of(Outcome.of(future).copy());
                }
            }
            return result;
        }

        private <T> void withdrawAtEnd(CompletableFuture<T> future) {
            Registration pending = holds.atEnd(() -> {
                Outcome.Unknown<T> unknown = new Outcome.Unknown<>(refusal.detail());
                Outcome.of(future).complete(unknown);
                // Complete the future directly as well, because not every future is backed by its outcome.
                future.completeExceptionally(unknown.exception());
            });
            future.whenComplete((value, failure) -> pending.close());
        }

        /**
         * Forwards a call to the target. Default methods run on the facade instead, so that the builders and proxies
         * that they return also use the facade.
         */
        private @Nullable Object forward(Object self, Method method, Object[] arguments) throws Throwable {
            if (Proxy.isProxyClass(target.getClass())) {
                return Proxy.getInvocationHandler(target).invoke(self, method, arguments);
            }
            try {
                return method.isDefault()
                        ? InvocationHandler.invokeDefault(self, method, arguments)
                        : method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause() == null ? e : e.getCause();
            }
        }
    }
}
