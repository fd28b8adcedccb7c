package org.consort.launcher.migration;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/** The members that replicate a service, in format 1. */
final class OldReplicas {

    enum Role {
        READY,
        /** Has the state, but no object. */
        DORMANT,
        /** Gets the state from a donor, in chunks that go through the log. */
        FETCHING
    }

    /** @param since the index of the entry that has given the replica its role */
    record Replica(MemberId member, Role role, long since, Optional<MemberId> donor, int chunks) {

        static Replica read(ByteReader in) {
            Replica replica = new Replica(
                    in.getId(),
                    in.getEnum(Role.values()),
                    in.getLong(),
                    in.getFlag() ? Optional.of(in.getId()) : Optional.empty(),
                    in.getInt());
            in.skip(in.getInt());
            return replica;
        }
    }

    private final Map<MemberId, Replica> all = new TreeMap<>();

    void put(Replica replica) {
        all.put(replica.member(), replica);
    }

    void put(MemberId member, Role role, long since) {
        put(new Replica(member, role, since, Optional.empty(), 0));
    }

    void remove(MemberId member) {
        all.remove(member);
        all.values().removeIf(replica -> replica.donor().equals(Optional.of(member)));
    }

    void retain(List<MemberId> present) {
        List.copyOf(all.keySet()).stream()
                .filter(member -> !present.contains(member))
                .forEach(this::remove);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean areDormant() {
        return all.keySet().stream().noneMatch(this::hasObject);
    }

    boolean hasObject(MemberId member) {
        return is(member, Role.READY) || is(member, Role.FETCHING);
    }

    boolean is(MemberId member, Role role) {
        return Optional.ofNullable(all.get(member))
                .filter(replica -> replica.role() == role)
                .isPresent();
    }

    /** Returns the members that serve, the longest-serving first. */
    List<MemberId> serving() {
        return all.values().stream()
                .filter(replica -> replica.role() == Role.READY)
                .sorted(Comparator.comparingLong(Replica::since))
                .map(Replica::member)
                .toList();
    }

    Optional<MemberId> donorFor(MemberId member) {
        return all.values().stream()
                .filter(replica -> !replica.member().equals(member) && replica.role() != Role.FETCHING)
                .min(Comparator.comparing(Replica::role).thenComparingLong(Replica::since))
                .map(Replica::member);
    }

    Optional<Replica> fetchingSince(long index) {
        return all.values().stream()
                .filter(replica -> replica.role() == Role.FETCHING && replica.since() == index)
                .findFirst();
    }
}
