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

/** The members that carry a service. A part of the replicated state. */
final class Carriers {

    private final Map<MemberId, Carrier> all = new TreeMap<>();

    Collection<Carrier> all() {
        return all.values();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Optional<Carrier> of(MemberId member) {
        return Optional.ofNullable(all.get(member));
    }

    void put(Carrier carrier) {
        all.put(carrier.member(), carrier);
    }

    /** Removes a member. Members that were fetching the state from it have to ask again. */
    void remove(MemberId member) {
        all.remove(member);
        all.values().removeIf(carrier -> carrier.donor().filter(member::equals).isPresent());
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
                .filter(carrier -> carrier.is(Role.LIVE))
                .sorted(Comparator.comparingLong(Carrier::since))
                .map(Carrier::member)
                .toList();
    }

    /** Another member that has the state; one whose object serves, if there is any. */
    Optional<MemberId> donor(MemberId but) {
        return all.values().stream()
                .filter(carrier -> !carrier.member().equals(but) && !carrier.is(Role.FETCHING))
                .min(Comparator.<Carrier, Boolean>comparing(carrier -> !carrier.is(Role.LIVE))
                        .thenComparing(Carrier::since))
                .map(Carrier::member);
    }

    /** The member whose fetch began at this index. */
    Optional<Carrier> fetch(long index) {
        return all.values().stream()
                .filter(carrier -> carrier.is(Role.FETCHING) && carrier.since() == index)
                .findFirst();
    }

    /** The carriers as users see them. */
    List<ServiceInfo.Carrier> info() {
        return all.values().stream()
                .sorted(Comparator.comparing(Carrier::role).thenComparing(Carrier::since))
                .map(carrier -> new ServiceInfo.Carrier(
                        carrier.member(), carrier.role(), carrier.properties().values()))
                .toList();
    }
}
