package org.consort.services.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.models.CallWindows;
import org.consort.models.Names;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.spi.Blocking;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ThreadRole;
import org.consort.spi.model.Model;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceInvoker;
import org.jspecify.annotations.Nullable;

/**
 * The API object that users call. It turns calls into log entries, and results into values and exceptions. It is
 * thread-safe, and stays valid when the member rejoins under a new incarnation.
 */
final class ServicesApi implements Services, ServiceInvoker {

    /** The unfinished calls of a service, at all members together, that every replication algorithm has room for. */
    private static final CallWindows.Size CALLS = new CallWindows.Size(1024, Limits.UNCONFIRMED_BYTES / 4);

    /** The calls that wait for a join or an object. They are submitted at once, so they must fit into any queue. */
    private static final CallWindows.Size DEFERRED_CALLS = new CallWindows.Size(256, 256 << 10);

    private final Group group;
    private final CallWindows windows;
    private final LocalRegistry registry;

    /** The asynchronous calls that wait for this node to join the group. */
    private final SequentialExecutor earlyCalls = new SequentialExecutor();

    private volatile @Nullable CompletableFuture<?> joined;

    ServicesApi(Group group, LocalRegistry registry) {
        this.group = group;
        this.windows = new CallWindows(group);
        this.registry = registry;
    }

    @Override
    public Registration register(ServiceSpec<?> spec) {
        return registry.register(spec);
    }

    @Override
    public Registration install(ReplicationAlgorithm algorithm) {
        return registry.install(algorithm);
    }

    @Override
    public Registration install(ValueEncoding encoding) {
        return registry.install(encoding);
    }

    @Override
    public CompletableFuture<ServiceInfo> ready(String name) {
        if (group.state() == Group.State.LEFT) {
            return CompletableFuture.failedFuture(left());
        }
        CompletableFuture<ServiceInfo> live = registry.live(name, group);
        if (!live.isDone()) {
            Registration listening = group.listen(new GroupListener() {
                @Override
                public boolean wantsMessages() {
                    return false;
                }

                @Override
                public void onState(Group.State state, String why) {
                    failIfLeft(live);
                }
            });
            live.whenComplete((info, failure) -> listening.close());
            failIfLeft(live);
        }
        return live;
    }

    private void failIfLeft(CompletableFuture<ServiceInfo> live) {
        if (group.state() == Group.State.LEFT) {
            live.completeExceptionally(left());
        }
    }

    private static NotExecutedException left() {
        return new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, "this node has left the group");
    }

    @Override
    public CompletableFuture<Void> checkpoint(String name) {
        return request(name, CallRouter::checkpoint).thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<ServiceInfo> acceptReplay(String name) {
        return request(name, CallRouter::acceptReplay).thenCompose(accepted -> ready(name));
    }

    @Override
    public CompletableFuture<ServiceInfo> promote(String name) {
        return request(name, CallRouter::promote).thenCompose(ordered -> ready(name));
    }

    private CompletableFuture<ByteBuffer> request(String service, BiConsumer<CallRouter, PendingCall> send) {
        checkName(service);
        Optional<ServicesStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return CallbackFuture.failed(notYet());
        }
        PendingCall caller = new PendingCall(service, "", at.get().context().future(), false);
        send.accept(at.get().router(), caller);
        return caller.result();
    }

    @Override
    public boolean hasLeft() {
        return group.state() == Group.State.LEFT;
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return request(name, CallRouter::remove).thenAccept(done -> {});
    }

    private NotExecutedException notYet() {
        return Model.notJoined(group).exception();
    }

    @Override
    public void check(Class<?> type, String name) {
        new ServiceInterface(type).check(encodingOf(name).orElse(registry.plain()));
    }

    private static String checkName(String name) {
        if (!Names.isName(name)) {
            throw new IllegalArgumentException("'" + PlainText.line(name)
                    + "' is not a valid service name: use 1 to 64 characters of [A-Za-z0-9._-]");
        }
        return name;
    }

    private Optional<ValueEncoding> encodingOf(String service) {
        String encoding = registry.serving()
                .flatMap(machine -> machine.encoding(service))
                .or(() -> registry.registered(service)
                        .map(object -> object.descriptor().encoding()))
                .orElse(registry.plain().name());
        return registry.encoding(encoding);
    }

    @Override
    public CompletableFuture<@Nullable Object> invoke(Invocation invocation) {
        Optional<ValueEncoding> encoding = encodingOf(invocation.service());
        CompletableFuture<ByteBuffer> response = call(invocation, encoding, false);
        CompletableFuture<@Nullable Object> result = response.newIncompleteFuture();
        // Unlike thenApply, this does not wrap a failure in a new exception with a stack trace.
        response.handle((bytes, failure) -> {
            try {
                return failure != null
                        ? result.completeExceptionally(failure)
                        : result.complete(ResultCodec.read(bytes, invocation, encoding.orElseThrow()));
            } catch (Throwable e) {
                return result.completeExceptionally(e);
            }
        });
        return result;
    }

    @Override
    public @Nullable Object await(Invocation invocation, Duration timeout) throws Throwable {
        Optional<ValueEncoding> encoding = encodingOf(invocation.service());
        ByteBuffer result;
        try {
            result = Blocking.get(
                    call(invocation, encoding, true), TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() == null ? e : e.getCause();
        } catch (TimeoutException e) {
            throw unknown(invocation + " did not answer within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown("interrupted while waiting for " + invocation, e);
        }
        return ResultCodec.read(result, invocation, encoding.orElseThrow());
    }

    @Override
    public CompletableFuture<Object> invoke(JsonCall call) {
        return callWithJson(call.service(), call.id(), Invoker.request(call.method(), call.arguments()));
    }

    @Override
    public CompletableFuture<Object> describe(String service) {
        return callWithJson(service, "", Invoker.request("", List.of()));
    }

    private CompletableFuture<Object> callWithJson(String service, String id, byte[] request) {
        checkName(service);
        Optional<String> nested = registry.whyNoCall(service);
        if (nested.isPresent()) {
            return failed(Outcome.Reason.REFUSED, nested.get());
        }
        Optional<ServicesStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return CallbackFuture.failed(notYet());
        } else if (request.length > Limits.REQUEST_BYTES) {
            return CallbackFuture.failed(
                    new NotExecutedException(Outcome.Reason.TOO_LARGE, "the arguments have more than 1 MiB"));
        }
        String encoding = at.get().encoding(service).orElse(registry.plain().name());
        return admit(service, request, false, () -> {
                    registry.counters().calls.increment();
                    PendingCall caller =
                            new PendingCall(service, id, at.get().context().future(), false);
                    at.get().router().submit(caller, encoding, request);
                    return caller.result();
                })
                .thenApply(ResultCodec::readJson);
    }

    /** Makes an asynchronous call, or refuses it at once if the service might refuse it later for lack of room. */
    private CompletableFuture<ByteBuffer> admit(
            String service, byte[] request, boolean isEarly, Supplier<CompletableFuture<ByteBuffer>> call) {
        boolean isBacklogged = registry.serving()
                .flatMap(machine -> machine.service(service))
                .filter(found -> found.admission().isBacklogged())
                .isPresent();
        if (isBacklogged && ThreadRole.mayWait() && !hasLeft()) {
            return CallbackFuture.failed(new NotExecutedException(
                    Outcome.Reason.BUSY,
                    "service '" + service + "' waits for a slow or loading replica, or for a checkpoint"));
        }
        boolean isDeferred = isEarly
                || registry.registered(service)
                        .filter(RegisteredObject::isAwaited)
                        .isPresent();
        CallWindows.Size limit = isDeferred ? DEFERRED_CALLS : CALLS.perMember(group);
        return windows.admit("calls of service '" + service + "'", limit, request.length, call);
    }

    private OutcomeUnknownException unknown(String why, Exception cause) {
        registry.counters().unknown.increment();
        return new OutcomeUnknownException(why, cause);
    }

    private CompletableFuture<ByteBuffer> call(
            Invocation invocation, Optional<ValueEncoding> encoding, boolean blocks) {
        Optional<RunningCall> outer = registry.currentCall();
        List<String> chain = outer.map(RunningCall::chain).orElse(List.of());
        boolean waits = blocks || outer.filter(RunningCall::isAsynchronous).isPresent();
        int inChain = chain.lastIndexOf(invocation.service());
        if (inChain >= 0 && (waits || inChain == chain.size() - 1)) {
            return refuseCycle(chain, invocation.service());
        }
        Optional<String> nested = registry.whyNoCall(invocation.service());
        if (nested.isPresent()) {
            return failed(Outcome.Reason.REFUSED, nested.get());
        }
        Optional<ServicesStateMachine> at = registry.serving();
        boolean isEarly = !blocks && (earlyCalls.size() > 0 || !joined().isDone());
        if (at.isEmpty() && !isEarly) {
            registry.counters().refused.increment();
            return CallbackFuture.failed(notYet());
        } else if (encoding.isEmpty()) {
            return failed(
                    Outcome.Reason.REFUSED,
                    "the encoding of service '" + invocation.service() + "' is not known on this node: install it");
        }
        byte[] request;
        try {
            request = Invoker.request(invocation, encoding.get(), waits ? chain : List.of());
        } catch (IOException e) {
            registry.counters().refused.increment();
            return CallbackFuture.failed(new NotExecutedException(
                    Outcome.Reason.TOO_LARGE, invocation + ": its arguments have " + e.getMessage(), e));
        } catch (IllegalArgumentException e) {
            return CallbackFuture.failed(e);
        }
        Supplier<CompletableFuture<ByteBuffer>> call = () -> {
            registry.counters().calls.increment();
            if (isEarly) {
                return submitWhenJoined(invocation, encoding.get().name(), request);
            }
            PendingCall caller = newCaller(at.orElseThrow(), invocation, blocks);
            at.orElseThrow().router().submit(caller, encoding.get().name(), request);
            return caller.result();
        };
        // A service's own thread must not wait for calls to finish, because they may be queued behind it.
        return blocks || outer.isPresent() ? call.get() : admit(invocation.service(), request, isEarly, call);
    }

    private PendingCall newCaller(ServicesStateMachine at, Invocation invocation, boolean blocks) {
        String service = invocation.service();
        // The future of a blocking call is not completed on the callback thread, so a callback may safely wait for it.
        CompletableFuture<ByteBuffer> answer =
                blocks ? new CallbackFuture<>(() -> {}) : at.context().future();
        PendingCall caller = new PendingCall(service, invocation.id(), answer, blocks);
        if (!blocks) {
            registry.currentCall().or(() -> suspectedCaller(service)).ifPresent(call -> call.mayWaitFor(caller));
        }
        return caller;
    }

    private CompletableFuture<?> joined() {
        CompletableFuture<?> known = joined;
        if (known == null) {
            // Fetch the future lazily, because the group cannot be queried yet while this object is being created.
            known = group.joined();
            joined = known;
        }
        return known;
    }

    private CompletableFuture<ByteBuffer> submitWhenJoined(Invocation invocation, String encoding, byte[] request) {
        if (earlyCalls.size() >= Limits.UNCONFIRMED_CALLS) {
            return failed(Outcome.Reason.BUSY, "too many calls are waiting for this node to join; try again later");
        }
        PendingCall caller =
                new PendingCall(invocation.service(), invocation.id(), joined().newIncompleteFuture(), false);
        earlyCalls.post(
                () -> registry.serving()
                        .ifPresentOrElse(
                                machine -> machine.router().submit(caller, encoding, request),
                                () -> caller.result().completeExceptionally(notYet())),
                next -> joined().whenComplete((view, failure) -> next.run()));
        return caller.result();
    }

    /**
     * Returns the service's running asynchronous call, if any, as a possible origin of a new call to that service. A
     * method that returns a future may continue on any thread, and call its own service from there.
     */
    private Optional<RunningCall> suspectedCaller(String service) {
        return registry.registered(service)
                .flatMap(object -> object.invoker().running())
                .filter(RunningCall::isAsynchronous);
    }

    private CompletableFuture<ByteBuffer> refuseCycle(List<String> chain, String service) {
        return failed(
                Outcome.Reason.REFUSED,
                "service '" + service + "' is called by one of its own methods (" + String.join(" -> ", chain) + " -> "
                        + service
                        + "). It executes calls one at a time, so this would deadlock: call the object's method directly,"
                        + " or pass what the other service needs as an argument");
    }

    private <T> CompletableFuture<T> failed(Outcome.Reason reason, String detail) {
        registry.counters().refused.increment();
        return CallbackFuture.failed(new NotExecutedException(reason, detail));
    }

    @Override
    public Registration watch(Consumer<Map<String, ServiceInfo>> listener) {
        return registry.watch(listener);
    }

    @Override
    public Map<String, ServiceInfo> list() {
        return registry.visible().map(ServicesStateMachine::list).orElse(Map.of());
    }

    @Override
    public ValueEncoding encoding() {
        return registry.plain();
    }

    @Override
    public Statistics statistics() {
        ServiceCounters counters = registry.counters();
        Statistics.Builder all = Statistics.builder();
        all.put("services", list().size());
        all.put("services.calls", counters.calls.sum());
        all.put("services.mismatches", counters.mismatches.sum());
        all.put("services.failures", counters.failures.sum());
        all.put("services.checkpoints", counters.checkpoints.sum());
        all.put("services.created", counters.created.sum());
        all.put("services.malformed", counters.malformed.sum());
        all.put("services.objects", registry.names().size());
        all.put("services.refused", counters.refused.sum());
        all.put("services.unknown", counters.unknown.sum());
        return all.build();
    }
}
