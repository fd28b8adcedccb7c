package org.consort.services.machine;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.consort.models.encoding.Components;
import org.consort.models.encoding.JsonTree;
import org.consort.models.encoding.PlainEncoding;
import org.consort.service.ServiceSpec;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.Futures;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;

/** Decodes requests, calls the object, and encodes the results. Runs on the object's executor. */
final class Invoker {

    /** How long a method may take to complete the future that it has returned. */
    private static final long MAX_MINUTES = 5;

    /** Maximum length of the chain of services that are waiting for one nested call. */
    private static final int CHAIN_LIMIT = 1 << 10;

    /**
     * The result of a call that other replicas execute too.
     *
     * @param hash a hash of the result that is the same at all replicas that agree, even if the type of the result has
     *     evolved
     */
    record Result(ByteBuffer bytes, long hash) {}

    private final String service;
    private final Object object;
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
    private @Nullable ServiceMethod calledMethod;
    private final Map<String, List<Components>> selections = new HashMap<>();

    Invoker(
            ServiceSpec<?> spec,
            boolean isActive,
            ValueEncoding encoding,
            Set<Integer> ownComponents,
            Map<Thread, RunningCall> byThread,
            Map<Thread, String> active) {
        this.active = active;
        this.service = spec.name();
        this.object = spec.object();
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
        BoundedOutput bytes = new BoundedOutput(ServiceCall.MAX_REQUEST_BYTES);
        MethodName.of(invocation.method(), encoding)
                .writeTo(new ByteWriter())
                .putList(callers, ByteWriter::putText)
                .drainTo(bytes);
        List<Type> types = invocation.method().parameterTypes();
        for (int i = 0; i < types.size(); i++) {
            encoding.write(invocation.arguments().get(i), types.get(i), bytes);
        }
        return bytes.toByteArray();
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
        return invoke(request, method -> Optional.empty()).bytes();
    }

    /** Like {@link #invoke(ByteBuffer)}, for a call that all replicas execute. */
    Result execute(ServiceOperation call) {
        if (call.components() != lastComponents) {
            lastComponents = call.components();
            usesAllComponents = !(encoding instanceof PlainEncoding) || lastComponents.containsAll(ownComponents);
            selections.clear();
        }
        calledMethod = null;
        Result result = invoke(call.asCall().request(), this::selection);
        // Do not compare the result of a read-only call. It changes nothing, so it may differ between replicas, just as
        // it may when it bypasses the log.
        boolean isRead = calledMethod != null && OfferedMethods.isReadOnlyEverywhere(calledMethod, lastComponents);
        return isRead ? new Result(result.bytes(), 0) : result;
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

    private Result invoke(ByteBuffer request, Function<ServiceMethod, Optional<List<Components>>> selector) {
        ByteReader in = ByteReader.of(request);
        ServiceMethod method;
        @Nullable Object[] arguments;
        List<String> chain = new ArrayList<>();
        try {
            MethodName name = MethodName.read(in);
            if (name.isJson()) {
                return invokeJson(name.toString(), JsonTree.read(in), selector);
            }
            method = name.in(byName).orElse(null);
            if (method == null) {
                return result(ResultCodec.refused("the service has no method " + name));
            }
            chain.addAll(in.getList(CHAIN_LIMIT, ByteReader::getText));
            arguments = arguments(method, ByteBuffer.wrap(in.getRaw(in.remaining())), selector.apply(method));
        } catch (RuntimeException e) {
            // Catch any exception, because decoding runs application code: the constructors and hashCode methods of
            // records.
            return result(ResultCodec.refused("the service can't decode the request: " + ResultCodec.message(e)));
        }
        chain.add(service);
        return call(method, arguments, new RunningCall(method, chain), value -> {
            ByteBuffer bytes = ResultCodec.value(method, out -> encoding.write(value, method.resultType(), out));
            Optional<List<Components>> selected = selector.apply(method);
            return selected.isEmpty() ? result(bytes) : new Result(bytes, hash(method, value, selected));
        });
    }

    private Result invokeJson(String name, Object json, Function<ServiceMethod, Optional<List<Components>>> selector) {
        JsonMethods all = new JsonMethods(methods);
        try {
            if (name.isEmpty()) {
                return result(ResultCodec.description(all.describe()));
            }
            ServiceMethod method = all.find(name, json).orElse(null);
            if (method == null) {
                return result(ResultCodec.noMethod(
                        "service '" + service + "' has no method '" + name + "', only " + all.names()));
            }
            return call(
                    method,
                    JsonMethods.arguments(method, json),
                    new RunningCall(method, List.of(service)),
                    value -> new Result(
                            ResultCodec.value(method, out -> JsonMethods.writeResult(method, value, out)),
                            hash(method, value, selector.apply(method))));
        } catch (RuntimeException e) {
            return result(ResultCodec.invalid(ResultCodec.message(e)));
        }
    }

    private static Result result(ByteBuffer bytes) {
        return new Result(bytes, ResultCodec.hash(bytes));
    }

    /** Returns the hash that the result would have if its type had only the selected components. */
    private long hash(ServiceMethod method, @Nullable Object value, Optional<List<Components>> selected) {
        return ResultCodec.hash(ResultCodec.value(method, out -> {
            if (selected.isPresent() && encoding instanceof PlainEncoding plain) {
                plain.write(
                        value,
                        method.resultType(),
                        out,
                        selected.get().get(method.parameterTypes().size()));
            } else {
                encoding.write(value, method.resultType(), out);
            }
        }));
    }

    private @Nullable Object[] arguments(ServiceMethod method, ByteBuffer in, Optional<List<Components>> selected) {
        List<Type> types = method.parameterTypes();
        @Nullable Object[] arguments = new Object[types.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = selected.isPresent() && encoding instanceof PlainEncoding plain
                    ? plain.read(in, types.get(i), selected.get().get(i))
                    : encoding.read(in, types.get(i));
        }
        return arguments;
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

    private Result call(
            ServiceMethod method,
            @Nullable Object[] arguments,
            RunningCall call,
            Function<@Nullable Object, Result> encode) {
        @Nullable RunningCall outer = byThread.put(Thread.currentThread(), call);
        running = Optional.of(call);
        calledMethod = method;
        if (isActive) {
            active.put(Thread.currentThread(), service);
        }
        try {
            Object value = method.method().invoke(object, arguments);
            // Wait for the result: the next call must not start before this one is complete.
            return encode.apply(
                    value != null && method.isAsynchronous()
                            ? Blocking.get(Futures.of(value, method), MAX_MINUTES, TimeUnit.MINUTES)
                            : value);
        } catch (InvocationTargetException | ExecutionException e) {
            if (isStateful && e.getCause() instanceof Error error) {
                throw error;
            }
            return result(ResultCodec.thrown(e.getCause() == null ? e : e.getCause()));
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
