package org.consort.services.machine;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.consort.models.encoding.JsonTree;
import org.consort.service.ServiceSpec;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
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

    /** In a request, the services that wait for the call follow the signature, each after this separator. */
    private static final String SEPARATOR = "\n";

    /** In a JSON request, this precedes the method. Alone, it asks for the description of the service. */
    static final String JSON = "?";

    private final String service;
    private final Object object;
    private final boolean isActive;
    private final Map<Thread, String> active;
    private final ValueEncoding encoding;
    private final Map<String, ServiceMethod> methods = new TreeMap<>();
    private final Map<Thread, RunningCall> byThread;
    private volatile Optional<RunningCall> running = Optional.empty();

    Invoker(
            ServiceSpec<?> spec,
            ValueEncoding encoding,
            Map<Thread, RunningCall> byThread,
            Map<Thread, String> active) {
        this.active = active;
        this.service = spec.name();
        this.object = spec.object();
        this.isActive = spec.algorithm().equals(ServiceSpec.ACTIVE);
        this.encoding = encoding;
        this.byThread = byThread;
        for (ServiceMethod method : new ServiceInterface(spec.type()).methods()) {
            method.method().setAccessible(true);
            methods.put(method.signature(), method);
        }
    }

    /**
     * Encodes a request.
     *
     * @param callers the services that wait for the call
     * @throws IOException if it is too long
     * @throws IllegalArgumentException if an argument can't be encoded
     */
    static byte[] request(Invocation invocation, ValueEncoding encoding, List<String> callers) throws IOException {
        BoundedOutput bytes = new BoundedOutput(ServiceCall.MAX_REQUEST_BYTES);
        String signature = invocation.method().signature();
        String chain = callers.isEmpty() ? signature : signature + SEPARATOR + String.join(SEPARATOR, callers);
        new ByteWriter(Integer.BYTES + chain.length()).putText(chain).drainTo(bytes);
        List<Type> types = invocation.method().parameterTypes();
        for (int i = 0; i < types.size(); i++) {
            encoding.write(invocation.arguments().get(i), types.get(i), bytes);
        }
        return bytes.toByteArray();
    }

    /** Encodes a request with JSON arguments. An empty method asks for the description. */
    static byte[] request(String method, Object arguments) {
        return JsonTree.write(new ByteWriter().putText(JSON + method), arguments)
                .toBytes();
    }

    /** The method that a request names, with the prefix of a JSON request. Empty if no object would call any. */
    static String method(ByteBuffer request) {
        try {
            String method = ByteReader.of(request).getText().split(SEPARATOR, 2)[0];
            return method.equals(JSON) ? "" : method;
        } catch (MalformedException e) {
            return "";
        }
    }

    /** Executes a request. Every error becomes a result. */
    ByteBuffer invoke(ByteBuffer request) {
        ByteReader in = ByteReader.of(request);
        @Nullable ServiceMethod method;
        @Nullable Object[] arguments;
        List<String> chain = new ArrayList<>();
        try {
            Collections.addAll(chain, in.getText().split(SEPARATOR, -1));
            String signature = chain.remove(0);
            if (signature.startsWith(JSON)) {
                return invokeJson(signature.substring(JSON.length()), JsonTree.read(in));
            }
            method = methods.get(signature);
            if (method == null) {
                return ResultCodec.refused("the service has no method " + signature);
            }
            arguments = arguments(method, ByteBuffer.wrap(in.getRaw(in.remaining())));
        } catch (MalformedException | IllegalArgumentException e) {
            return ResultCodec.refused("the service can't decode the request: " + e.getMessage());
        }
        chain.add(service);
        ServiceMethod called = method;
        return call(
                method,
                arguments,
                new RunningCall(method, chain),
                result -> ResultCodec.value(called, out -> encoding.write(result, called.resultType(), out)));
    }

    private ByteBuffer invokeJson(String name, Object json) {
        JsonMethods all = new JsonMethods(methods.values());
        try {
            if (name.isEmpty()) {
                return ResultCodec.description(all.describe());
            }
            ServiceMethod method = all.find(name, json).orElse(null);
            if (method == null) {
                return ResultCodec.noMethod(
                        "service '" + service + "' has no method '" + name + "', only " + all.names());
            }
            return call(
                    method,
                    JsonMethods.arguments(method, json),
                    new RunningCall(method, List.of(service)),
                    result -> ResultCodec.value(method, out -> JsonMethods.writeResult(method, result, out)));
        } catch (IllegalArgumentException e) {
            return ResultCodec.invalid(String.valueOf(e.getMessage()));
        }
    }

    private @Nullable Object[] arguments(ServiceMethod method, ByteBuffer in) {
        List<Type> types = method.parameterTypes();
        @Nullable Object[] arguments = new Object[types.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = encoding.read(in, types.get(i));
        }
        return arguments;
    }

    /** The call that the object is executing. Any thread. */
    Optional<RunningCall> running() {
        return running;
    }

    private ByteBuffer call(
            ServiceMethod method,
            @Nullable Object[] arguments,
            RunningCall call,
            Function<@Nullable Object, ByteBuffer> encode) {
        @Nullable RunningCall outer = byThread.put(Thread.currentThread(), call);
        running = Optional.of(call);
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
            return ResultCodec.thrown(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            return ResultCodec.thrown(new TimeoutException("the future that " + method.signature()
                    + " returned did not complete within " + MAX_MINUTES + " minutes"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ResultCodec.thrown(e);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return ResultCodec.thrown(e);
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
