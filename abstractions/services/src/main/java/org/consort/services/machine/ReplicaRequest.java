package org.consort.services.machine;

import java.util.Map;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A member's request to replicate a service.
 *
 * @param descriptor the service as the member knows it
 * @param object whether it has an object; otherwise it only keeps the state
 * @param holds whether it has the state of this generation, up to this entry
 * @param founds whether it has an initial state, in case nobody else has one
 * @param properties those of its object
 * @param methods those of its object; see {@link MethodVersions}
 * @param initial the initial state, if it founds the service. It is in the log, so that a member that restarts with its
 *     log has it again
 */
record ReplicaRequest(
        ServiceDescriptor descriptor,
        boolean object,
        boolean holds,
        boolean founds,
        long generation,
        ServiceProperties properties,
        Map<String, Integer> methods,
        byte[] initial) {

    private static final int OBJECT = 1;
    private static final int HOLDS = 2;
    private static final int FOUNDS = 4;

    void writeTo(ByteWriter out) {
        descriptor.writeTo(out);
        out.putByte((object ? OBJECT : 0) | (holds ? HOLDS : 0) | (founds ? FOUNDS : 0));
        out.putLong(generation);
        out.putBytes(properties.bytes());
        MethodVersions.write(out, methods);
        out.putRaw(initial);
    }

    static ReplicaRequest read(ByteReader in) {
        ServiceDescriptor descriptor = ServiceDescriptor.read(in);
        int flags = in.getByte();
        long generation = in.getLong();
        ServiceProperties properties = ServiceProperties.read(in.getBytes(ServiceProperties.MAX_BYTES));
        return new ReplicaRequest(
                descriptor,
                (flags & OBJECT) != 0,
                (flags & HOLDS) != 0,
                (flags & FOUNDS) != 0,
                generation,
                properties,
                MethodVersions.read(in),
                in.getRest(Limits.STATE_BYTES));
    }
}
