package org.consort.launcher.migration;

import java.util.Map;
import org.consort.spi.ByteReader;

/**
 * A member's request to replicate a service, in format 1.
 *
 * @param holds whether the member has the state of this generation
 * @param founds whether the request has an initial state
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record OldRequest(
        OldDescriptor descriptor,
        boolean hasObject,
        boolean holds,
        boolean founds,
        long generation,
        Map<String, Integer> methods,
        byte[] initial) {

    static OldRequest read(ByteReader in) {
        OldDescriptor descriptor = OldDescriptor.read(in);
        int flags = in.getByte();
        long generation = in.getLong();
        in.skip(in.getInt());
        return new OldRequest(
                descriptor,
                (flags & 1) != 0,
                (flags & 2) != 0,
                (flags & 4) != 0,
                generation,
                OldMethods.readVersions(in),
                in.getRest(Integer.MAX_VALUE));
    }
}
