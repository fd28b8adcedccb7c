package org.consort.services.machine;

import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.models.encoding.PlainEncoding;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceInterface;
import org.consort.spi.service.ServiceMethod;

/**
 * Ensures that all objects of a stateful {@code active} service interpret each call in the same way, including those
 * that replay it later. An object that skipped a call would have another state than the others. Replicated state; it is
 * empty for other services.
 *
 * <p>Methods are named as in requests. A version is a hash of everything that determines how the arguments are decoded.
 */
final class MethodVersions {

    private final Map<MemberId, Map<String, Integer>> offered = new TreeMap<>();
    private final Map<String, Integer> called = new TreeMap<>();

    /** The versions of an interface's methods. */
    static Map<String, Integer> of(Class<?> type, ValueEncoding encoding) {
        Map<String, Integer> versions = new TreeMap<>();
        for (ServiceMethod method : new ServiceInterface(type).methods()) {
            int version = encoding instanceof PlainEncoding ? PlainEncoding.fingerprint(method.parameterTypes()) : 0;
            versions.put(method.signature(), version);
            // A JSON call also depends on the names of the parameters, and on the other methods of the same name.
            List<String> names = Arrays.stream(method.method().getParameters())
                    .map(Parameter::getName)
                    .toList();
            int json = Objects.hash(method.signature(), version, names);
            versions.put(Invoker.JSON + method.signature(), json);
            versions.merge(Invoker.JSON + method.method().getName(), json, Integer::sum);
        }
        return versions;
    }

    /** Why an object with these methods can't become a replica; empty if it can. */
    Optional<String> incompatibility(String service, Map<String, Integer> methods) {
        return called.entrySet().stream()
                .filter(method -> !method.getValue().equals(methods.get(method.getKey())))
                .map(Map.Entry::getKey)
                .map(method -> (methods.containsKey(method)
                                ? "the parameters of " + displayName(method) + " have changed"
                                : "the method " + displayName(method) + " is missing")
                        + ", so this object can't replay the calls of service '" + service
                        + "': keep that method as it was, and give a new method a new name")
                .findFirst();
    }

    void offer(MemberId member, Map<String, Integer> methods) {
        if (!methods.isEmpty()) {
            offered.put(member, methods);
        }
    }

    /** Whether a member has registered an object with these methods. */
    boolean isOffered(MemberId member, Map<String, Integer> methods) {
        return methods.equals(offered.getOrDefault(member, Map.of()));
    }

    /** Forgets the members that have no object any more. */
    void retain(Replicas replicas) {
        offered.keySet()
                .removeIf(member -> replicas.of(member)
                        .filter(replica -> !replica.is(Role.DORMANT))
                        .isEmpty());
    }

    /**
     * Refuses a call unless all objects have the same version of its method. Otherwise, all future objects need that
     * version too.
     */
    Optional<EntryCodec.Refusal> admit(String service, ServiceCall call) {
        String method = offered.isEmpty() ? "" : Invoker.method(call.request());
        if (method.isEmpty() || called.containsKey(method)) {
            return Optional.empty();
        }
        List<Optional<Integer>> versions = offered.values().stream()
                .map(methods -> Optional.ofNullable(methods.get(method)))
                .distinct()
                .toList();
        if (versions.size() > 1) {
            return Optional.of(new EntryCodec.Refusal(
                    Outcome.Reason.REFUSED,
                    "not all objects of service '" + service + "' have the same method " + displayName(method)
                            + ": update all of them first"));
        } else if (versions.get(0).isEmpty()) {
            return Optional.of(new EntryCodec.Refusal(
                    method.startsWith(Invoker.JSON) ? Outcome.Reason.NO_SUCH_TARGET : Outcome.Reason.REFUSED,
                    "service '" + service + "' has no method '" + displayName(method) + "', only " + names()));
        }
        called.put(method, versions.get(0).orElseThrow());
        return Optional.empty();
    }

    private List<String> names() {
        return offered.values().iterator().next().keySet().stream()
                .filter(method -> !method.contains("("))
                .map(MethodVersions::displayName)
                .toList();
    }

    private static String displayName(String method) {
        return method.replace(Invoker.JSON, "");
    }

    void save(ByteWriter out) {
        write(out, called);
        out.putList(offered.entrySet(), (to, each) -> write(to.putId(each.getKey()), each.getValue()));
    }

    void restore(ByteReader in) {
        called.putAll(read(in));
        for (int left = in.count(Limits.REPLICAS, 1); left > 0; left--) {
            offered.put(in.getId(), read(in));
        }
    }

    static void write(ByteWriter out, Map<String, Integer> methods) {
        out.putInt(methods.size());
        methods.forEach((method, version) -> out.putText(method).putInt(version));
    }

    static Map<String, Integer> read(ByteReader in) {
        Map<String, Integer> methods = new TreeMap<>();
        for (int left = in.getInt(0, Integer.MAX_VALUE); left > 0; left--) {
            methods.put(in.getText(), in.getInt());
        }
        return methods;
    }
}
