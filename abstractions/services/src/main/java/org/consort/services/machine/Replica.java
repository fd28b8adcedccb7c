package org.consort.services.machine;

import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;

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

    void writeTo(DataOutput out) throws IOException {
        write(out, member);
        out.writeByte(role.ordinal());
        out.writeLong(since);
        out.writeBoolean(donor.isPresent());
        if (donor.isPresent()) {
            write(out, donor.get());
        }
        out.writeInt(chunks);
        out.writeInt(properties.bytes().length);
        out.write(properties.bytes());
    }

    static Replica read(DataInputStream in) throws IOException {
        MemberId member = member(in);
        int role = in.readUnsignedByte();
        if (role >= Role.values().length) {
            throw new IOException("role " + role);
        }
        long since = in.readLong();
        Optional<MemberId> donor = in.readBoolean() ? Optional.of(member(in)) : Optional.empty();
        return new Replica(
                member,
                Role.values()[role],
                since,
                donor,
                in.readInt(),
                ServiceProperties.read(SavedServices.bytes(in, ServiceProperties.MOST_BYTES)));
    }

    private static void write(DataOutput out, MemberId id) throws IOException {
        out.writeUTF(id.name());
        out.writeLong(id.incarnation());
    }

    private static MemberId member(DataInput in) throws IOException {
        return new MemberId(in.readUTF(), in.readLong());
    }
}
