package org.consort.launcher.migration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/** The versions of a service's methods in format 1. A call was refused unless all objects had the same version. */
final class OldMethods {

    private final Map<MemberId, Map<String, Integer>> offered = new HashMap<>();
    private final Map<String, Integer> called = new HashMap<>();

    static Map<String, Integer> readVersions(ByteReader in) {
        Map<String, Integer> versions = new HashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            versions.put(in.getText(), in.getInt());
        }
        return versions;
    }

    void restore(ByteReader in) {
        called.putAll(readVersions(in));
        for (int left = in.getInt(); left > 0; left--) {
            offered.put(in.getId(), readVersions(in));
        }
    }

    /** Returns true if an object with these methods could repeat all calls so far. */
    boolean canReplayWith(Map<String, Integer> methods) {
        return methods.entrySet().containsAll(called.entrySet());
    }

    void offer(MemberId member, Map<String, Integer> methods) {
        if (!methods.isEmpty()) {
            offered.put(member, methods);
        }
    }

    void retain(OldReplicas replicas) {
        offered.keySet().removeIf(member -> !replicas.hasObject(member));
    }

    boolean admit(OldCall call) {
        String method = offered.isEmpty() ? "" : call.method();
        if (method.isEmpty() || called.containsKey(method)) {
            return true;
        }
        List<Optional<Integer>> versions = offered.values().stream()
                .map(methods -> Optional.ofNullable(methods.get(method)))
                .distinct()
                .toList();
        if (versions.size() == 1) {
            versions.get(0).ifPresent(version -> called.put(method, version));
        }
        return called.containsKey(method);
    }
}
