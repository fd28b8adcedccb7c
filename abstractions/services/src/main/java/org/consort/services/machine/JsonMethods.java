package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.models.encoding.JsonMapping;
import org.consort.models.encoding.JsonTree;
import org.consort.models.encoding.PlainEncoding;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;

/**
 * The methods of a service as JSON callers see them. Methods throw {@link IllegalArgumentException} if a call does not
 * fit them.
 */
record JsonMethods(Collection<ServiceMethod> methods) {

    private static final PlainEncoding TYPES = new PlainEncoding();

    /**
     * Selects a method by its signature, or by its name and the number of arguments. Returns empty if no method has
     * that name.
     */
    Optional<ServiceMethod> find(String wanted, Object arguments) {
        List<ServiceMethod> named = methods.stream()
                .filter(method -> method.signature().equals(wanted)
                        || method.method().getName().equals(wanted))
                .toList();
        int count =
                arguments instanceof Map<?, ?> map ? map.size() : arguments instanceof List<?> list ? list.size() : -1;
        List<ServiceMethod> fitting = named.size() <= 1
                ? named
                : named.stream()
                        .filter(method -> method.parameterTypes().size() == count)
                        .toList();
        if (fitting.size() != 1 && !named.isEmpty()) {
            throw new IllegalArgumentException("'" + wanted + "' is overloaded: use one of "
                    + named.stream().map(ServiceMethod::signature).toList() + " in place of the name");
        }
        return fitting.stream().findFirst();
    }

    List<String> names() {
        return methods.stream()
                .map(method -> method.method().getName())
                .distinct()
                .sorted()
                .toList();
    }

    static @Nullable Object[] arguments(ServiceMethod method, Object json) {
        Map<String, Type> parameters = parameters(method);
        if (json instanceof Map<?, ?> byName) {
            return JsonMapping.fromObject(byName, parameters, "argument ");
        } else if (json instanceof List<?> inOrder && inOrder.size() == parameters.size()) {
            Map<String, Object> named = new HashMap<>();
            parameters.keySet().forEach(name -> named.put(name, inOrder.get(named.size())));
            return JsonMapping.fromObject(named, parameters, "argument ");
        }
        throw new IllegalArgumentException(method.signature() + " needs an array of " + parameters.size()
                + " arguments, or an object with the names " + parameters.keySet());
    }

    static void writeResult(ServiceMethod method, @Nullable Object result, OutputStream out) throws IOException {
        // Check the size with the plain encoding first. It stops at the limit, whereas the JSON conversion builds the
        // whole value in memory.
        TYPES.write(result, method.resultType(), new BoundedOutput(ServiceCall.MAX_RESULT_BYTES));
        JsonTree.write(new ByteWriter(), JsonMapping.toJson(result, method.resultType()))
                .drainTo(out);
    }

    /**
     * Returns the types of a method's parameters by name. Also checks that JSON supports the method's types, because a
     * service with its own encoding may use other types.
     */
    private static Map<String, Type> parameters(ServiceMethod method) {
        TYPES.check(method.resultType());
        method.parameterTypes().forEach(TYPES::check);
        Map<String, Type> parameters = new LinkedHashMap<>();
        for (Parameter parameter : method.method().getParameters()) {
            parameters.put(parameter.getName(), method.parameterTypes().get(parameters.size()));
        }
        return parameters;
    }

    /** See {@link org.consort.spi.service.ServiceInvoker#describe}. */
    Object describe() {
        Map<String, Object> schemas = new TreeMap<>();
        Map<String, Object> described = new TreeMap<>();
        for (ServiceMethod method : methods) {
            String name = method.method().getName();
            boolean isOverloaded = methods.stream()
                            .filter(other -> other.method().getName().equals(name))
                            .count()
                    > 1;
            try {
                described.put(isOverloaded ? method.signature() : name, describe(method, schemas));
            } catch (IllegalArgumentException e) {
                // Omit this method, because it uses a type that only the service's own encoding supports. A JSON call
                // of the method fails with this error.
            }
        }
        return Map.of("methods", described, "schemas", schemas);
    }

    private static Object describe(ServiceMethod method, Map<String, Object> schemas) {
        Map<String, Type> parameters = parameters(method);
        Map<String, Object> properties = new TreeMap<>();
        parameters.forEach((name, type) -> properties.put(name, JsonMapping.schema(type, schemas)));
        return Map.of(
                "signature", method.signature(),
                "arguments", Map.of("type", "object", "properties", properties, "additionalProperties", false),
                "result", JsonMapping.schema(method.resultType(), schemas));
    }
}
