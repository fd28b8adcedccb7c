package org.consort.services.machine;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;

/** The members that have an object of a service. A part of the replicated state. */
final class Replicas {

    private final Map<MemberId, Replica> all = new TreeMap<>();

    Collection<Replica> all() {
        return all.values();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Optional<Replica> of(MemberId member) {
        return Optional.ofNullable(all.get(member));
    }

    void put(Replica replica) {
        all.put(replica.member(), replica);
    }

    void removeIf(Predicate<Replica> isGone) {
        all.values().removeIf(isGone);
    }

    boolean has(Role role) {
        return all.values().stream().anyMatch(replica -> replica.is(role));
    }

    /** Returns the replicas with this role, in the order in which they were assigned the role. */
    List<Replica> with(Role role) {
        return all.values().stream()
                .filter(replica -> replica.is(role))
                .sorted(Comparator.comparingLong(Replica::since))
                .toList();
    }

    /** The interfaces of the objects of this release that will execute the next call. */
    List<OfferedMethods> methods(String release) {
        return all.values().stream()
                .filter(replica -> replica.release().equals(release) && !replica.is(Role.SAVING))
                .map(Replica::methods)
                .toList();
    }

    /** Returns the replicas as the public API presents them. */
    List<ServiceInfo.Replica> info() {
        return all.values().stream()
                .sorted(Comparator.comparing(Replica::role).thenComparing(Replica::since))
                .map(replica -> new ServiceInfo.Replica(
                        replica.member(),
                        replica.role(),
                        replica.release(),
                        replica.properties().values()))
                .toList();
    }
}
