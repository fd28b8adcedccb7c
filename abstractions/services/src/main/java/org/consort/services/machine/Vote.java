package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A replica's report of its result of a call.
 *
 * @param call the index of the call
 * @param before the {@link ServiceOperation#digest()} of the replica's earlier results
 * @param digest the digest of its results including this call
 */
record Vote(long call, long before, long digest) {

    void writeTo(ByteWriter out) {
        out.putLong(call).putLong(before).putLong(digest);
    }

    static Vote read(ByteReader in) {
        return new Vote(in.getLong(), in.getLong(), in.getLong());
    }
}
