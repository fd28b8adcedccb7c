package org.consort.services.machine;

import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The part that a member has in a service. It belongs to the replicated state.
 *
 * @param since index of the entry that gave it this role
 * @param awaitsCheckpoint whether its object must not load the state before there is a newer checkpoint than the role
 * @param release the release of its object; see {@link Releases}
 * @param fields the initial values of its object
 * @param properties the properties of its object
 * @param methods the interface of its object
 */
record Replica(
        MemberId member,
        Role role,
        long since,
        boolean awaitsCheckpoint,
        String release,
        InitialFields fields,
        ServiceProperties properties,
        OfferedMethods methods) {

    Replica withRole(Role next, long index) {
        return new Replica(member, next, index, false, release, fields, properties, methods);
    }

    /** Returns this replica as it starts again from a fresh checkpoint. */
    Replica reloading(long index) {
        return new Replica(member, Role.LOADING, index, true, release, fields, properties, methods);
    }

    Replica withProperties(ServiceProperties next) {
        return new Replica(member, role, since, awaitsCheckpoint, release, fields, next, methods);
    }

    boolean is(Role wanted) {
        return role == wanted;
    }

    void writeTo(ByteWriter out) {
        out.putId(member)
                .putByte(role.ordinal())
                .putLong(since)
                .putFlag(awaitsCheckpoint)
                .putText(release);
        fields.writeTo(out);
        methods.writeTo(out.putBytes(properties.bytes()));
    }

    static Replica read(ByteReader in) {
        return new Replica(
                in.getId(),
                in.getEnum(Role.values()),
                in.getLong(),
                in.getFlag(),
                in.getText(Limits.NAME_BYTES),
                InitialFields.read(in),
                ServiceProperties.read(in.getBytes(ServiceProperties.MAX_BYTES)),
                OfferedMethods.read(in));
    }
}
