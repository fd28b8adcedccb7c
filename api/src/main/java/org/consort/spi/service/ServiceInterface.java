package org.consort.spi.service;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.spi.replication.TypeArguments;
import org.consort.spi.replication.ValueEncoding;

/**
 * The callable methods of a service's interface, including inherited ones. Each method appears once, with its type
 * variables resolved. Thread-safe.
 */
public final class ServiceInterface {

    /**
     * The erased signatures of the methods of {@code Object}. Proxies handle these methods themselves, so they are not
     * service methods.
     */
    private static final Set<String> OF_OBJECTS = Arrays.stream(Object.class.getMethods())
            .map(ServiceInterface::erased)
            .collect(Collectors.toSet());

    private final Class<?> type;
    private final Map<String, ServiceMethod> methods = new TreeMap<>();

    /**
     * Maps the erased signature of each method to its signature with resolved type variables. Bridge methods have the
     * erased signature, so they are found too.
     */
    private final Map<String, String> signatures = new HashMap<>();

    private final Map<Method, ServiceMethod> byCalled = new ConcurrentHashMap<>();

    /**
     * Finds the methods of an interface.
     *
     * @throws IllegalArgumentException if the type is not an interface
     */
    public ServiceInterface(Class<?> type) {
        if (!type.isInterface()) {
            throw new IllegalArgumentException(
                    type.getName() + " is not an interface; a service needs one, because callers get proxies");
        }
        this.type = type;
        add(type);
        Map<String, Long> overloads = methods.values().stream()
                .collect(Collectors.groupingBy(ServiceInterface::arity, Collectors.counting()));
        methods.replaceAll((signature, each) -> new ServiceMethod(
                each.method(),
                signature,
                each.parameterTypes(),
                each.returnType(),
                each.exceptionTypes(),
                overloads.getOrDefault(arity(each), 0L) > 1));
    }

    private static String arity(ServiceMethod method) {
        return method.method().getName() + "/" + method.parameterTypes().size();
    }

    private void add(Type part) {
        TypeArguments arguments = TypeArguments.of(part);
        Class<?> raw = TypeArguments.raw(part);
        for (Method method : raw.getDeclaredMethods()) {
            boolean callable = Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers());
            if (callable && !method.isSynthetic() && !OF_OBJECTS.contains(erased(method))) {
                add(method, arguments);
            }
        }
        for (Type extended : raw.getGenericInterfaces()) {
            add(arguments.resolve(extended));
        }
    }

    private void add(Method method, TypeArguments arguments) {
        List<Type> parameters = resolve(method.getGenericParameterTypes(), arguments);
        String signature = signature(method, parameters);
        signatures.put(erased(method), signature);
        Type returned = arguments.resolve(method.getGenericReturnType());
        ServiceMethod known = methods.get(signature);
        // Keep the method with the most specific return type, because an overriding method may return a subtype. The
        // overriding method is usually added first, but not if an interface directly extends both declaring interfaces.
        if (known == null || isSubtype(returned, known.returnType())) {
            List<Class<?>> exceptions = resolve(method.getGenericExceptionTypes(), arguments).stream()
                    .<Class<?>>map(TypeArguments::raw)
                    .toList();
            methods.put(signature, new ServiceMethod(method, signature, parameters, returned, exceptions, false));
        }
    }

    /**
     * Returns true if {@code type} is a proper subtype of {@code of}. Wildcards must already have been replaced by
     * their bounds.
     */
    private static boolean isSubtype(Type type, Type of) {
        if (TypeArguments.raw(type) != TypeArguments.raw(of)) {
            return TypeArguments.raw(of).isAssignableFrom(TypeArguments.raw(type));
        }
        if (type instanceof ParameterizedType one && of instanceof ParameterizedType other) {
            Type[] arguments = one.getActualTypeArguments();
            return IntStream.range(0, arguments.length)
                    .anyMatch(i -> isSubtype(arguments[i], other.getActualTypeArguments()[i]));
        }
        return false;
    }

    private static List<Type> resolve(Type[] types, TypeArguments arguments) {
        return Arrays.stream(types).map(arguments::resolve).toList();
    }

    private static String erased(Method method) {
        return signature(method, List.of(method.getParameterTypes()));
    }

    private static String signature(Method method, List<? extends Type> parameters) {
        return parameters.stream()
                .map(parameter -> TypeArguments.raw(parameter).getTypeName())
                .collect(Collectors.joining(",", method.getName() + "(", ")"));
    }

    /** Returns the interface's methods, sorted by signature. */
    public Collection<ServiceMethod> methods() {
        return methods.values();
    }

    /**
     * Returns the service method for a called method, which may be declared in a superinterface.
     *
     * @throws IllegalArgumentException if it is not a method of this interface
     */
    public ServiceMethod method(Method called) {
        ServiceMethod known = byCalled.get(called);
        return known != null ? known : byCalled.computeIfAbsent(called, this::find);
    }

    private ServiceMethod find(Method called) {
        ServiceMethod method = methods.get(signatures.getOrDefault(erased(called), ""));
        if (method == null) {
            throw new IllegalArgumentException(called + " is not a method of " + type.getName());
        }
        return method;
    }

    /**
     * Checks that all parameters and results can be encoded.
     *
     * @throws IllegalArgumentException if they can't; the message names the first such method, and explains what to do
     */
    public void check(ValueEncoding encoding) {
        for (ServiceMethod method : methods.values()) {
            try {
                method.parameterTypes().forEach(encoding::check);
                encoding.check(method.resultType());
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "method " + type.getName() + "." + method.signature() + ": " + e.getMessage() + hint(), e);
            }
        }
    }

    private String hint() {
        return type.getTypeParameters().length == 0
                ? ""
                : ". " + type.getSimpleName() + " is generic: use an interface that extends it with concrete types";
    }
}
