package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A member's request to replicate a service, or to change the properties of its replica.
 *
 * @param descriptor the member's own description of the service
 * @param needsCheckpoint false if its object has followed the service before, and continues where it stopped
 * @param release the release of its object
 * @param fields the initial field values of its object
 * @param properties the properties of its object
 * @param methods the interface of its object
 */
record ReplicaRequest(
        ServiceDescriptor descriptor,
        boolean needsCheckpoint,
        String release,
        InitialFields fields,
        ServiceProperties properties,
        OfferedMethods methods) {

    void writeTo(ByteWriter out) {
        descriptor.writeTo(out);
        fields.writeTo(out.putFlag(needsCheckpoint).putText(release));
        methods.writeTo(out.putBytes(properties.bytes()));
    }

    static ReplicaRequest read(ByteReader in) {
        return new ReplicaRequest(
                ServiceDescriptor.read(in),
                in.getFlag(),
                in.getText(Limits.NAME_BYTES),
                InitialFields.read(in),
                ServiceProperties.read(in.getBytes(ServiceProperties.MAX_BYTES)),
                OfferedMethods.read(in));
    }
}
