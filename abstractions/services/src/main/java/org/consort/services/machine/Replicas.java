package org.consort.services.machine;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;

/** The members that replicate a service. A part of the replicated state. */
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

    /** Removes a member. Members that were fetching the state from it have to ask again. */
    void remove(MemberId member) {
        all.remove(member);
        all.values().removeIf(replica -> replica.donor().filter(member::equals).isPresent());
    }

    /** Removes all members that are not in the group any more. */
    void retain(List<MemberId> present) {
        List.copyOf(all.keySet()).stream()
                .filter(member -> !present.contains(member))
                .forEach(this::remove);
    }

    /** The members whose objects serve, longest-serving first. */
    List<MemberId> live() {
        return all.values().stream()
                .filter(replica -> replica.is(Role.READY))
                .sorted(Comparator.comparingLong(Replica::since))
                .map(Replica::member)
                .toList();
    }

    /** Another member that has the state; one whose object serves, if there is any. */
    Optional<MemberId> donor(MemberId but) {
        return all.values().stream()
                .filter(replica -> !replica.member().equals(but) && !replica.is(Role.FETCHING))
                .min(Comparator.<Replica, Boolean>comparing(replica -> !replica.is(Role.READY))
                        .thenComparing(Replica::since))
                .map(Replica::member);
    }

    /** The member whose fetch began at this index. */
    Optional<Replica> fetch(long index) {
        return all.values().stream()
                .filter(replica -> replica.is(Role.FETCHING) && replica.since() == index)
                .findFirst();
    }

    /** The replicas as users see them. */
    List<ServiceInfo.Replica> info() {
        return all.values().stream()
                .sorted(Comparator.comparing(Replica::role).thenComparing(Replica::since))
                .map(replica -> new ServiceInfo.Replica(
                        replica.member(), replica.role(), replica.properties().values()))
                .toList();
    }
}
