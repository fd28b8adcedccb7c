package org.consort.services.machine;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The part that a member has in a service. It belongs to the replicated state.
 *
 * @param since index of the entry that gave it this role; for a member that fetches the state, it identifies the fetch
 * @param donor the member that sends the state, if this one fetches it
 * @param chunks how many chunks of the state are in the log
 * @param properties those of its object
 */
record Replica(
        MemberId member, Role role, long since, Optional<MemberId> donor, int chunks, ServiceProperties properties) {

    static Replica dormant(MemberId member, long since) {
        return new Replica(member, Role.DORMANT, since, Optional.empty(), 0, ServiceProperties.NONE);
    }

    static Replica live(MemberId member, long since, ServiceProperties properties) {
        return new Replica(member, Role.READY, since, Optional.empty(), 0, properties);
    }

    static Replica fetching(MemberId member, MemberId donor, long since, ServiceProperties properties) {
        return new Replica(member, Role.FETCHING, since, Optional.of(donor), 0, properties);
    }

    Replica further() {
        return new Replica(member, role, since, donor, chunks + 1, properties);
    }

    boolean is(Role wanted) {
        return role == wanted;
    }

    void writeTo(ByteWriter out) {
        out.putId(member);
        out.putByte(role.ordinal());
        out.putLong(since);
        out.putFlag(donor.isPresent());
        if (donor.isPresent()) {
            out.putId(donor.get());
        }
        out.putInt(chunks);
        out.putBytes(properties.bytes());
    }

    static Replica read(ByteReader in) {
        MemberId member = in.getId();
        Role role = in.getEnum(Role.values());
        long since = in.getLong();
        Optional<MemberId> donor = in.getFlag() ? Optional.of(in.getId()) : Optional.empty();
        return new Replica(
                member,
                role,
                since,
                donor,
                in.getInt(),
                ServiceProperties.read(in.getBytes(ServiceProperties.MAX_BYTES)));
    }
}
