package org.consort.services.machine;

import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.consort.Outcome;
import org.consort.models.encoding.Components;
import org.consort.models.encoding.PlainEncoding;
import org.consort.service.ReadOnly;
import org.consort.service.ServiceSpec;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceMethod;

/**
 * The interface of one replica's object, as it is recorded in the replicated state. Replicas that run different
 * releases must still interpret each call in the same way. A call therefore requires a method that all replicas have,
 * and uses only the {@link Components} that all replicas support.
 *
 * @param byName the methods by their {@link MethodName signatures and aliases}
 * @param components the IDs of all parts of the arguments and results. There are also IDs for each signature, and for
 *     each method that is read-only
 */
record OfferedMethods(Map<String, Method> byName, Set<Integer> components, boolean hasReadOnly) {

    OfferedMethods(Map<String, Method> byName, Set<Integer> components) {
        this(byName, components, byName.values().stream().anyMatch(Method::isReadOnly));
    }

    static final OfferedMethods NONE = new OfferedMethods(Map.of(), Set.of());

    /**
     * One method of the interface.
     *
     * @param version a hash of everything that must be the same at replicas that execute the same call
     */
    record Method(int version, boolean isReadOnly) {

        /**
         * Combines this method with an overload. A JSON call may give only the method's name, which then refers to all
         * its overloads.
         */
        Method withOverload(Method other) {
            return new Method(version + other.version, isReadOnly && other.isReadOnly);
        }
    }

    /**
     * Describes the interface of a service's object.
     *
     * @throws IllegalArgumentException if the types of the interface are too complex
     */
    static OfferedMethods of(ServiceSpec<?> spec, ValueEncoding encoding) {
        Map<String, Method> byName = new TreeMap<>();
        Set<Integer> components = new HashSet<>();
        for (ServiceMethod method : new ServiceInterface(spec.type()).methods()) {
            boolean isReadOnly = isReadOnly(method, spec.object());
            Method typed = new Method(0, isReadOnly);
            int structure = 0;
            if (encoding instanceof PlainEncoding plain) {
                typed = new Method(
                        types(method).stream().map(plain::outline).toList().hashCode(), isReadOnly);
                structure = PlainEncoding.fingerprint(method.parameterTypes());
                for (String root : List.of(method.signature(), MethodName.shortName(method))) {
                    select(method, root, id -> collect(components, id, method));
                }
            }
            components.add(method.signature().hashCode());
            if (isReadOnly) {
                MethodName.of(method, encoding).keys().forEach(key -> components.add(readOnlyId(key)));
            }
            for (String key : MethodName.of(method, encoding).keys()) {
                byName.put(key, typed);
            }
            // The version for JSON calls also covers the exact structure and the parameter names, because JSON
            // arguments must match exactly and are identified by name.
            List<String> parameters = Arrays.stream(method.method().getParameters())
                    .map(Parameter::getName)
                    .toList();
            Method json = new Method(Objects.hash(typed.version(), structure, parameters), isReadOnly);
            byName.put(MethodName.JSON + method.signature(), json);
            byName.merge(MethodName.JSON + method.method().getName(), json, Method::withOverload);
        }
        return new OfferedMethods(byName, Set.copyOf(components));
    }

    private static boolean collect(Set<Integer> components, int id, ServiceMethod method) {
        if (components.add(id) && components.size() > Limits.COMPONENTS) {
            throw new IllegalArgumentException(
                    "method " + method.signature() + ": the types of the service have more than " + Limits.COMPONENTS
                            + " nested components and constants: use simpler types, or your own encoding");
        }
        return true;
    }

    private static boolean isReadOnly(ServiceMethod method, Object object) {
        java.lang.reflect.Method declared = method.method();
        try {
            return declared.isAnnotationPresent(ReadOnly.class)
                    || object.getClass()
                            .getMethod(declared.getName(), declared.getParameterTypes())
                            .isAnnotationPresent(ReadOnly.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(object.getClass().getName() + " does not implement " + declared, e);
        }
    }

    /** The types of the arguments, followed by the type of the result. */
    private static List<Type> types(ServiceMethod method) {
        List<Type> types = new ArrayList<>(method.parameterTypes());
        types.add(method.resultType());
        return types;
    }

    /**
     * Returns, for each argument and then for the result, the selection of the parts whose IDs are in {@code common}.
     * The IDs are based on the method's signature. They are based on its alias, which overloads may share, only if some
     * replica lacks the signature.
     */
    static List<Components> select(ServiceMethod method, Set<Integer> common) {
        return select(method, root(method, common), common::contains);
    }

    /** Whether the method is read-only at all replicas that have these IDs in common. */
    static boolean isReadOnlyEverywhere(ServiceMethod method, Set<Integer> common) {
        return common.contains(readOnlyId(root(method, common)));
    }

    private static String root(ServiceMethod method, Set<Integer> common) {
        return common.contains(method.signature().hashCode()) ? method.signature() : MethodName.shortName(method);
    }

    private static int readOnlyId(String method) {
        return (method + " is read-only").hashCode();
    }

    private static List<Components> select(ServiceMethod method, String root, IntPredicate isSelected) {
        List<Components> selected = new ArrayList<>();
        for (Type type : types(method)) {
            selected.add(Components.of(root + ":" + selected.size(), type, isSelected));
        }
        return selected;
    }

    boolean isReadOnly(MethodName method) {
        return method.in(byName).filter(Method::isReadOnly).isPresent();
    }

    /** Returns the IDs of the components that all given objects support. */
    static Set<Integer> commonComponents(List<OfferedMethods> objects) {
        Set<Integer> common = new HashSet<>(objects.isEmpty() ? Set.of() : objects.get(0).components);
        objects.forEach(object -> common.retainAll(object.components));
        return Set.copyOf(common);
    }

    /** Returns a refusal unless all given objects have the same version of the called method. */
    static Optional<EntryCodec.Refusal> admit(String service, MethodName method, List<OfferedMethods> objects) {
        Optional<Integer> first = method.in(objects.get(0).byName).map(Method::version);
        for (OfferedMethods object : objects) {
            if (!method.in(object.byName).map(Method::version).equals(first)) {
                return Optional.of(new EntryCodec.Refusal(
                        Outcome.Reason.REFUSED,
                        "not all objects of service '" + service + "' have the same method " + method
                                + ": update all of them first"));
            }
        }
        if (first.isPresent() || method.signature().equals(MethodName.JSON)) {
            return Optional.empty();
        }
        List<String> names = objects.get(0).byName.keySet().stream()
                .filter(name -> name.startsWith(MethodName.JSON) && !name.contains("("))
                .map(name -> name.substring(MethodName.JSON.length()))
                .toList();
        return Optional.of(new EntryCodec.Refusal(
                method.isJson() ? Outcome.Reason.NO_SUCH_TARGET : Outcome.Reason.REFUSED,
                "service '" + service + "' has no method '" + method + "', only " + names));
    }

    void writeTo(ByteWriter out) {
        out.putInt(byName.size());
        byName.forEach(
                (name, method) -> out.putText(name).putInt(method.version()).putFlag(method.isReadOnly()));
        writeComponents(out, components);
    }

    static OfferedMethods read(ByteReader in) {
        Map<String, Method> byName = new TreeMap<>();
        for (int left = in.count(Integer.MAX_VALUE, Integer.BYTES); left > 0; left--) {
            byName.put(in.getText(), new Method(in.getInt(), in.getFlag()));
        }
        return new OfferedMethods(byName, readComponents(in));
    }

    static void writeComponents(ByteWriter out, Set<Integer> components) {
        out.putList(new TreeSet<>(components), ByteWriter::putInt);
    }

    static Set<Integer> readComponents(ByteReader in) {
        return Set.copyOf(in.getList(Limits.COMPONENTS, ByteReader::getInt));
    }
}
