package org.consort.services.machine;

import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One member's participation in a service. It is part of the replicated state.
 *
 * @param since the index of the log entry that assigned the member's role
 * @param awaitsCheckpoint whether the object must not load the state until there is a checkpoint that is newer than
 *     {@code since}
 * @param release the release of the member's object; see {@link Releases}
 * @param fields the initial field values of the object
 * @param properties the properties of the object
 * @param methods the interface of the object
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

    /** Returns a copy of this replica that starts loading again and waits for a fresh checkpoint. */
    Replica reloading(long index) {
        return new Replica(member, Role.LOADING, index, true, release, fields, properties, methods);
    }

    Replica withProperties(ServiceProperties next) {
        return new Replica(member, role, since, awaitsCheckpoint, release, fields, next, methods);
    }

    Replica withRelease(String name) {
        return new Replica(member, role, since, awaitsCheckpoint, name, fields, properties, methods);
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
