package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.consort.Registration;
import org.consort.models.encoding.Components;
import org.consort.models.encoding.JsonTree;
import org.consort.models.encoding.PlainEncoding;
import org.consort.service.CallTime;
import org.consort.service.ServiceSpec;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.Futures;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;

/** Decodes requests, calls the object, and encodes the results. Runs on the object's executor, unless noted. */
final class Invoker {

    /** How long a method may take to complete the future that it has returned. */
    static final long MAX_MINUTES = 5;

    /** Maximum length of the chain of services that are waiting for one nested call. */
    private static final int CHAIN_LIMIT = 1 << 10;

    /**
     * The result of a call that other replicas execute too.
     *
     * @param hash a hash of the result that is the same at all replicas that agree, even if the type of the result has
     *     evolved
     */
    record Result(ByteBuffer bytes, long hash) {}

    /**
     * A decoded request.
     *
     * @param chain see {@link RunningCall#chain}
     * @param encode encodes the value that the method returns
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Decoded(
            ServiceMethod method,
            @Nullable Object[] arguments,
            Optional<Instant> time,
            List<String> chain,
            Function<@Nullable Object, Result> encode) {}

    /** Selects the parts of a method's arguments and result that are used, or returns empty for all parts. */
    private interface Selector extends Function<ServiceMethod, Optional<List<Components>>> {
        Selector ALL = method -> Optional.empty();
    }

    private final String service;
    private final ServiceObject object;
    private final boolean isActive;
    private final boolean isStateful;
    private final Map<Thread, String> active;
    private final ValueEncoding encoding;
    private final List<ServiceMethod> methods;
    private final Map<String, ServiceMethod> byName = new HashMap<>();
    private final Set<Integer> ownComponents;
    private final Map<Thread, RunningCall> byThread;
    private volatile Optional<RunningCall> running = Optional.empty();

    /**
     * The IDs of the type components that all replicas had in common at the last call. The selections that are cached
     * below for each method are derived from them.
     */
    private Set<Integer> lastComponents = Set.of();

    private boolean usesAllComponents = true;
    private final Map<String, List<Components>> selections = new HashMap<>();

    Invoker(
            ServiceSpec<?> spec,
            ServiceObject object,
            boolean isActive,
            ValueEncoding encoding,
            Set<Integer> ownComponents,
            Map<Thread, RunningCall> byThread,
            Map<Thread, String> active) {
        this.active = active;
        this.service = spec.name();
        this.object = object;
        this.isActive = isActive;
        this.isStateful = !spec.stateless();
        this.encoding = encoding;
        this.ownComponents = ownComponents;
        this.byThread = byThread;
        this.methods = List.copyOf(new ServiceInterface(spec.type()).methods());
        for (ServiceMethod method : methods) {
            method.method().setAccessible(true);
            MethodName.of(method, encoding).keys().forEach(key -> byName.put(key, method));
        }
    }

    /**
     * Encodes a request.
     *
     * @param callers the chain of services that are waiting for this nested call
     * @throws IOException if the request is too long
     * @throws IllegalArgumentException if an argument can't be encoded
     */
    static byte[] request(Invocation invocation, ValueEncoding encoding, List<String> callers) throws IOException {
        BoundedOutput bytes = new BoundedOutput(Limits.REQUEST_BYTES);
        MethodName.of(invocation.method(), encoding)
                .writeTo(new ByteWriter())
                .putList(callers, ByteWriter::putText)
                .drainTo(bytes);
        List<Type> types = invocation.method().parameterTypes();
        for (int i = 0; i < types.size(); i++) {
            writeInOrder(encoding, invocation.arguments().get(i), types.get(i), bytes);
        }
        return bytes.toByteArray();
    }

    /** Writes an argument or a result. Returns false if an equal value may have other bytes. */
    private static boolean writeInOrder(ValueEncoding encoding, @Nullable Object value, Type type, OutputStream out)
            throws IOException {
        if (encoding instanceof PlainEncoding plain) {
            return plain.writeInOrder(value, type, out);
        }
        encoding.write(value, type, out);
        return true;
    }

    /** Encodes a request with JSON arguments. An empty method name requests the description of the service. */
    static byte[] request(String method, Object arguments) {
        return JsonTree.write(new MethodName(MethodName.JSON + method, "").writeTo(new ByteWriter()), arguments)
                .toBytes();
    }

    /**
     * Executes a request that no other replica executes. Every exception becomes a result.
     *
     * @throws Error if a stateful object throws an {@code Error}, after which its state is unknown
     */
    ByteBuffer invoke(ByteBuffer request) {
        return decode(request, Selector.ALL, call -> call(call, isStateful), result -> result)
                .bytes();
    }

    /** Executes a read-only call. It changes nothing, so even an {@link Error} becomes a result. */
    ByteBuffer query(ByteBuffer request) {
        try {
            return decode(request, Selector.ALL, call -> call(call, false), result -> result)
                    .bytes();
        } catch (Error e) {
            return ResultCodec.thrown(e);
        }
    }

    /** Like {@link #invoke}, for a call that all replicas execute. */
    Result execute(ServiceOperation operation) {
        if (operation.isImported()) {
            return result(invoke(operation.asCall().request()));
        }
        if (operation.components() != lastComponents) {
            lastComponents = operation.components();
            usesAllComponents = !(encoding instanceof PlainEncoding) || lastComponents.containsAll(ownComponents);
            selections.clear();
        }
        Function<Decoded, Result> execute = call -> {
            // Do not compare the result of a read-only call. It changes nothing, so it may differ between replicas,
            // just as it may when it bypasses the log.
            boolean isRead = OfferedMethods.isReadOnlyEverywhere(call.method(), lastComponents);
            Result result = call(call, isStateful && !isRead);
            return isRead ? new Result(result.bytes(), 0) : result;
        };
        return decode(operation.asCall().request(), this::selection, execute, result -> result);
    }

    /**
     * Executes a call of an endpoint, and returns as soon as the method does. Any number of threads may call this at
     * the same time.
     */
    CompletableFuture<ByteBuffer> invokeConcurrently(ByteBuffer request) {
        return decode(request, Selector.ALL, this::start, CompletableFuture::completedFuture)
                .handle((result, failure) ->
                        failure == null ? result.bytes() : ResultCodec.thrown(cause(failure), encoding));
    }

    private CompletableFuture<Result> start(Decoded call) {
        try {
            Object value = callMethod(call);
            if (value == null || !call.method().isAsynchronous()) {
                return CompletableFuture.completedFuture(call.encode().apply(value));
            }
            Future<?> future = Futures.of(value, call.method());
            return future instanceof CompletableFuture<?> stage
                    ? stage.thenApply(call.encode())
                    : CompletableFuture.completedFuture(
                            call.encode().apply(Blocking.get(future, MAX_MINUTES, TimeUnit.MINUTES)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(e);
        } catch (ReflectiveOperationException | ExecutionException | TimeoutException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Throwable cause(Throwable failure) {
        boolean isWrapper = failure instanceof InvocationTargetException
                || failure instanceof ExecutionException
                || failure instanceof CompletionException;
        return isWrapper && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns the parts of the arguments and of the result that all replicas support, or empty if they support all
     * parts.
     */
    private Optional<List<Components>> selection(ServiceMethod method) {
        return usesAllComponents
                ? Optional.empty()
                : Optional.of(selections.computeIfAbsent(
                        method.signature(), signature -> OfferedMethods.select(method, lastComponents)));
    }

    /**
     * Decodes a request.
     *
     * @param execute executes the call
     * @param answer is used instead if the request has a result without a call, such as a refusal
     */
    private <T> T decode(
            ByteBuffer request, Selector selector, Function<Decoded, T> execute, Function<Result, T> answer) {
        ByteReader in = ByteReader.of(request);
        Function<String, ByteBuffer> refusal =
                why -> ResultCodec.refused("the service can't decode the request: " + why);
        Decoded call;
        try {
            Optional<Instant> time = Stamp.read(in);
            MethodName name = MethodName.read(in);
            if (name.isJson()) {
                Object json = JsonTree.read(in);
                refusal = ResultCodec::invalid;
                JsonMethods all = new JsonMethods(methods);
                if (name.toString().isEmpty()) {
                    return answer.apply(result(ResultCodec.description(all.describe())));
                }
                ServiceMethod method = all.find(name.toString(), json).orElse(null);
                if (method == null) {
                    return answer.apply(result(ResultCodec.noMethod(
                            "service '" + service + "' has no method '" + name + "', only " + all.names())));
                }
                call = decodeJson(method, json, time, selector);
            } else {
                ServiceMethod method = name.in(byName).orElse(null);
                if (method == null) {
                    return answer.apply(result(ResultCodec.refused("the service has no method " + name)));
                }
                call = decodeArguments(
                        method,
                        in,
                        name.isImported() && encoding instanceof PlainEncoding ? new PlainEncoding() : encoding,
                        time,
                        selector.apply(method));
            }
        } catch (RuntimeException e) {
            // Catch any exception, because decoding runs application code: the constructors and hashCode methods of
            // records.
            return answer.apply(result(refusal.apply(ResultCodec.message(e))));
        }
        return execute.apply(call);
    }

    private Decoded decodeArguments(
            ServiceMethod method,
            ByteReader request,
            ValueEncoding ofArguments,
            Optional<Instant> time,
            Optional<List<Components>> selected) {
        List<String> chain = new ArrayList<>(request.getList(CHAIN_LIMIT, ByteReader::getText));
        chain.add(service);
        // The request is kept for a replay, so the application's own encoding gets a copy.
        ByteBuffer in = encoding instanceof PlainEncoding
                ? request.getRestView()
                : ByteBuffer.wrap(request.getRaw(request.remaining()));
        List<Type> types = method.parameterTypes();
        @Nullable Object[] arguments = new Object[types.size()];
        for (int i = 0; i < arguments.length; i++) {
            Components parts = selected.isPresent() ? selected.get().get(i) : Components.ALL;
            if (ofArguments instanceof PlainEncoding plain) {
                arguments[i] = time.isPresent()
                        ? plain.readWhole(in, types.get(i), parts)
                        : plain.read(in, types.get(i), parts);
            } else {
                arguments[i] = ofArguments.read(in, types.get(i));
            }
        }
        return new Decoded(method, arguments, time, chain, value -> {
            AtomicBoolean isCanonical = new AtomicBoolean();
            ByteBuffer bytes = ResultCodec.value(
                    method, out -> isCanonical.set(writeInOrder(encoding, value, method.resultType(), out)));
            boolean isComparable = !isActive || selected.isEmpty() && isCanonical.get();
            return isComparable ? result(bytes) : new Result(bytes, hash(method, value, selected));
        });
    }

    private Decoded decodeJson(ServiceMethod method, Object json, Optional<Instant> time, Selector selector) {
        return new Decoded(
                method,
                JsonMethods.arguments(method, json),
                time,
                List.of(service),
                value -> new Result(
                        ResultCodec.value(method, out -> JsonMethods.writeResult(method, value, out)),
                        hash(method, value, selector.apply(method))));
    }

    private static Result result(ByteBuffer bytes) {
        return new Result(bytes, ResultCodec.hash(bytes));
    }

    /** Returns the hash that the result would have if its type had only the selected components. */
    private long hash(ServiceMethod method, @Nullable Object value, Optional<List<Components>> selected) {
        return ResultCodec.hash(ResultCodec.value(method, out -> {
            if (encoding instanceof PlainEncoding plain) {
                int result = method.parameterTypes().size();
                plain.write(
                        value,
                        method.resultType(),
                        out,
                        selected.map(all -> all.get(result)).orElse(Components.ALL));
            } else {
                encoding.write(value, method.resultType(), out);
            }
        }));
    }

    /** Returns the call that the object is executing, if any. May be called on any thread. */
    Optional<RunningCall> running() {
        return running;
    }

    /** Whether the current thread is executing a call of this object. */
    boolean isRunningOnThisThread() {
        return running.filter(call -> call == byThread.get(Thread.currentThread()))
                .isPresent();
    }

    private @Nullable Object callMethod(Decoded call) throws ReflectiveOperationException {
        Optional<Registration> time = call.time().map(CallTime::set);
        try {
            return call.method().method().invoke(object.get(), call.arguments());
        } finally {
            time.ifPresent(Registration::close);
        }
    }

    /** @param mayChangeState whether an {@link Error} leaves the state unknown, and is therefore thrown */
    private Result call(Decoded decoded, boolean mayChangeState) {
        ServiceMethod method = decoded.method();
        RunningCall call = new RunningCall(method, decoded.chain());
        @Nullable RunningCall outer = byThread.put(Thread.currentThread(), call);
        running = Optional.of(call);
        if (isActive) {
            active.put(Thread.currentThread(), service);
        }
        try {
            Object value = callMethod(decoded);
            // Wait for the result: the next call must not start before this one is complete.
            return decoded.encode()
                    .apply(
                            value != null && method.isAsynchronous()
                                    ? Blocking.get(Futures.of(value, method), MAX_MINUTES, TimeUnit.MINUTES)
                                    : value);
        } catch (InvocationTargetException | ExecutionException e) {
            if (mayChangeState && e.getCause() instanceof Error error) {
                throw error;
            }
            return result(ResultCodec.thrown(cause(e), encoding));
        } catch (TimeoutException e) {
            return result(ResultCodec.thrown(new TimeoutException("the future that " + method.signature()
                    + " returned did not complete within " + MAX_MINUTES + " minutes")));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return result(ResultCodec.thrown(e));
        } catch (ReflectiveOperationException | RuntimeException e) {
            return result(ResultCodec.thrown(e));
        } finally {
            active.remove(Thread.currentThread());
            running = Optional.empty();
            if (outer == null) {
                byThread.remove(Thread.currentThread());
            } else {
                byThread.put(Thread.currentThread(), outer);
            }
        }
    }
}
